import { must, type Prng } from 'holdfast/std';
import type { RequestId } from '../core/entries.ts';
import type { Order, ReservationDecision } from '../core/ledger.ts';

/** A reference model of the ledger, which remembers every request's first result forever. */
export class StockLedgerModel {
  readonly left: Map<string, number>;
  readonly #answers = new Map<RequestId, string>();
  readonly #taken = new Map<RequestId, { readonly name: string; readonly quantity: number }>();
  #settledBelow = 0;

  constructor(left: Readonly<Record<string, number>>) {
    this.left = new Map(Object.entries(left));
  }

  take({ id, name, quantity, settledBelow }: Order): string {
    if (typeof id === 'number' && id < Math.max(settledBelow, this.#settledBelow)) return 'settled';
    const known = this.#answers.get(id);
    if (known !== undefined) return known;
    this.#settledBelow = Math.max(settledBelow, this.#settledBelow);
    const left = this.left.get(name);
    if (left === undefined) return this.#answer(id, 'unknown-product');
    if (left < quantity) return this.#answer(id, 'not-enough-stock');
    this.left.set(name, left - quantity);
    this.#taken.set(id, { name, quantity });
    return this.#answer(id, `${quantity} ${name}`);
  }

  release(id: RequestId): string {
    if (typeof id === 'number' && id < this.#settledBelow) return 'settled';
    const taken = this.#taken.get(id);
    if (taken !== undefined) {
      this.left.set(taken.name, (this.left.get(taken.name) as number) + taken.quantity);
      this.#taken.delete(id);
    }
    return this.#answer(id, 'released');
  }

  restock(few: number, full: number): void {
    for (const [name, left] of this.left) if (left <= few) this.left.set(name, full);
  }

  #answer(id: RequestId, answer: string): string {
    this.#answers.set(id, answer);
    return answer;
  }
}

/** Formats a decision as the model would. */
export function describeReservationDecision({ verdict }: ReservationDecision): string {
  if (verdict.kind === 'taken') return `${verdict.pieces.quantity} ${verdict.pieces.name}`;
  return verdict.kind === 'refused' ? verdict.why : verdict.kind;
}

/** Returns a random order. Ids are sequential like the order service's, with some retries and text ids. */
export function randomOrder(prng: Prng, step: number, names: readonly string[]): Order {
  const number = Math.max(0, step - prng.below(12));
  return {
    id: prng.below(5) === 0 ? `text ${prng.below(40)}` : number,
    name: prng.below(20) === 0 ? 'Nix' : must(names[prng.below(names.length)], 'a name'),
    quantity: 1 + prng.below(9),
    settledBelow: prng.below(3) === 0 ? Math.max(0, step - 10 - prng.below(20)) : 0,
  };
}
