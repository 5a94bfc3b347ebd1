import { must } from '../../../../foundation/std/index.ts';
import type { Member, Seat } from './entry.ts';

/**
 * The cluster's membership according to the log. The last configuration entry applies, whether committed or
 * not (thesis, 4.1). Only one change is made at a time, so any majority before it and any majority after it
 * share a member.
 */
export class RaftMembership {
  /** The configurations in index order. The first is at or before the log's base. */
  #history: { readonly index: number; readonly seats: readonly Seat[] }[];

  constructor(seats: readonly Seat[], index = 0) {
    this.#history = [{ index, seats }];
  }

  get seats(): readonly Seat[] {
    return this.#latest.seats;
  }

  /** The index of the entry that set the current membership. */
  get index(): number {
    return this.#latest.index;
  }

  get voters(): readonly Seat[] {
    return this.seats.filter(({ isVoter }) => isVoter);
  }

  seatOf(id: number): Seat | undefined {
    return this.seats.find((seat) => seat.id === id);
  }

  at(address: string): Seat | undefined {
    return this.seats.find((seat) => seat.address === address);
  }

  isVoter(id: number): boolean {
    return this.seatOf(id)?.isVoter === true;
  }

  /** Whether `holds` is true for a majority of the voters. */
  isMajority(holds: (voter: Member) => boolean): boolean {
    const { voters } = this;
    return voters.filter(holds).length * 2 > voters.length;
  }

  /** The highest number that more than half of the voters have reached. */
  reachedByMajority(reached: (voter: Member) => number): number {
    const numbers = this.voters.map(reached).sort((one, other) => other - one);
    return numbers[Math.floor(numbers.length / 2)] ?? 0;
  }

  /** Returns the membership that applies at a log index. */
  seatsAt(index: number): readonly Seat[] {
    const found = this.#history.findLast((each) => each.index <= index);
    return must(found, 'the seats at the base of the log').seats;
  }

  change(index: number, seats: readonly Seat[]): void {
    this.#history.push({ index, seats });
  }

  /** Forgets the configurations from `index` on, because the log is truncated there. */
  truncate(index: number): void {
    this.#history = this.#history.filter((each, at) => at === 0 || each.index < index);
  }

  /** Drops the configurations that were superseded before `index`. */
  dropUntil(index: number): void {
    const first = this.#history.findLastIndex((each) => each.index <= index);
    if (first > 0) this.#history = this.#history.slice(first);
  }

  reset(index: number, seats: readonly Seat[]): void {
    this.#history = [{ index, seats }];
  }

  get #latest(): { readonly index: number; readonly seats: readonly Seat[] } {
    return must(this.#history.at(-1), 'the seats in force');
  }
}
