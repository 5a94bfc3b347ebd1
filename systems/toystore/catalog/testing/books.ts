import { must, type Prng } from 'holdfast/std';

/** A requested purchase, with the catalog's response to it. */
export interface Purchase {
  readonly id: string;
  readonly name: string;
  readonly quantity: number;
}

export const initialStock = { Tux: 120, Uno: 60, Clue: 30, Lego: 6 } as const;

/**
 * Combines the observations of all customers. Nothing is released or restocked here, so stock only decreases,
 * and no read may return more stock than any client had already observed.
 */
export class StockConsistencyChecker {
  /** The first violation found. */
  problem: string | undefined;
  readonly #most = new Map<string, number>(Object.entries(initialStock));
  readonly #sold = new Map<string, number>();
  readonly #open = new Map<string, Purchase>();
  readonly #answers = new Map<string, string>();

  get open(): readonly Purchase[] {
    return [...this.#open.values()];
  }

  get answered(): number {
    return this.#answers.size;
  }

  newPurchase(prng: Prng): void {
    const names = Object.keys(initialStock);
    const name = must(names[prng.below(names.length)], 'a toy');
    const id = `request ${this.#open.size + this.#answers.size}`;
    this.#open.set(id, { id, name, quantity: 1 + prng.below(3) });
  }

  /** Returns the upper bound on a product's stock. */
  mostOf(name: string): number {
    return must(this.#most.get(name), name);
  }

  soldOf(name: string): number {
    return this.#sold.get(name) ?? 0;
  }

  /** Checks the result of a stock lookup that began when at most `most` units could be in stock. */
  found(who: string, name: string, left: number, most: number): void {
    if (left > most)
      this.#blame(`${who} found ${left} ${name}, though no more than ${most} were left before`);
    this.#know(name, left);
  }

  /** Checks that every retry of a purchase, by any client, gets the same response. */
  told({ id, name, quantity }: Purchase, answer: string): void {
    const before = this.#answers.get(id);
    if (before !== undefined) {
      if (before !== answer) this.#blame(`${id} was ${before}, and is ${answer} now`);
      return;
    }
    this.#answers.set(id, answer);
    this.#open.delete(id);
    if (answer === 'taken') {
      this.#sold.set(name, this.soldOf(name) + quantity);
      this.#know(
        name,
        must(Object.entries(initialStock).find(([toy]) => toy === name)?.[1], name) - this.soldOf(name),
      );
    } else {
      this.#know(name, quantity - 1);
    }
  }

  #know(name: string, most: number): void {
    this.#most.set(name, Math.min(most, this.mostOf(name)));
  }

  #blame(problem: string): void {
    this.problem ??= problem;
  }
}
