import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { ReplicaOptions } from '../options.ts';
import type { View } from '../peers/view.ts';
import { writeDeparture } from './member-records.ts';

export interface DeparturesParts {
  readonly ledger: Ledger;
  readonly view: View;
  readonly effects: Effects;
  readonly options: Pick<ReplicaOptions, 'initialMembers'>;
}

/**
 * Handles a disk that starts at a new address, because it was moved or copied. It gives up its former
 * address. If its configuration names none of its members, it leaves those too, so that a staging copy does
 * not join production. A departure keeps nobody out, so all join again once an operator adds an address on
 * either side.
 */
export class Departures {
  readonly #parts: DeparturesParts;

  constructor(parts: DeparturesParts) {
    this.#parts = parts;
  }

  /** `lastAddress` is that of the disk's previous start. */
  onStart(lastAddress: string | undefined): void {
    const { ledger, options } = this.#parts;
    const { own, state } = ledger;
    const others = state.members.present().filter(({ address }) => address !== own.address);
    const former = others.filter(({ binding }) => binding.node === own.node);

    const hasMoved = former.length > 0 || (lastAddress !== undefined && lastAddress !== own.address);
    const namesMember = others.some(({ address }) => options.initialMembers.includes(address));
    const isLeaving = hasMoved && !namesMember;
    const left = isLeaving ? others.filter((member) => !former.includes(member)) : [];

    // The former address comes last. If a crash loses some of these records, it still shows the move.
    for (const { address } of [...left, ...former]) writeDeparture(ledger, address);
    if (isLeaving) this.#stopDialling(left.map(({ address }) => address));
  }

  #stopDialling(left: readonly string[]): void {
    const { ledger, view, effects } = this.#parts;
    view.ignoreMembersUntil({ origin: ledger.own.origin, sequence: ledger.ownSequence });
    if (left.length > 0) effects.report({ type: 'members-left', addresses: left });
  }
}
