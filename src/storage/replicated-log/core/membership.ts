import { must } from '../../../foundation/std/index.ts';
import type { Member, Seat } from './entry.ts';

/**
 * The cluster's membership according to the log. The last configuration entry applies, whether committed or
 * not (thesis, 4.1). Only one change is made at a time, so any majority before it and any majority after it
 * share a member.
 */
export class RaftMembership {
  /** The members that were configured at start-up. */
  readonly configured: readonly Member[];
  /** The configurations in index order. The first is at or before the log's base. */
  #history: { readonly index: number; readonly seats: readonly Seat[] }[];
  /**
   * Addresses of the members configured at start-up, by id. They may have moved since the log was written.
   */
  readonly #addresses: ReadonlyMap<number, string>;

  constructor(seats: readonly Seat[], index = 0) {
    this.configured = seats;
    this.#history = [{ index, seats }];
    this.#addresses = new Map(seats.map(({ id, address }) => [id, address]));
  }

  get seats(): readonly Seat[] {
    return this.#latest.seats;
  }

  /** The index of the entry that set the current membership. */
  get index(): number {
    return this.#latest.index;
  }

  /** Whether the members come from the log. Until then they are those of the configuration. */
  get isStored(): boolean {
    return this.index > 0;
  }

  get voters(): readonly Seat[] {
    return this.seats.filter(({ isVoter }) => isVoter);
  }

  seatOf(id: number): Seat | undefined {
    return this.seats.find((seat) => seat.id === id);
  }

  /** Where the replica with this id is: the configuration says, or else the log. */
  addressOf(id: number): string | undefined {
    return this.#addresses.get(id) ?? this.seatOf(id)?.address;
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
    this.#history.push({ index, seats: this.withCurrentAddresses(seats) });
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
    this.#history = [{ index, seats: this.withCurrentAddresses(seats) }];
  }

  withCurrentAddresses(seats: readonly Seat[]): readonly Seat[] {
    return seats.map((seat) => ({ ...seat, address: this.#addresses.get(seat.id) ?? seat.address }));
  }

  get #latest(): { readonly index: number; readonly seats: readonly Seat[] } {
    return must(this.#history.at(-1), 'the seats in force');
  }
}
