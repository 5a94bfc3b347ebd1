import type { Member, Seat } from '../raft/entry.ts';
import { RaftMembership } from '../raft/membership.ts';

/**
 * The log says who the members are, and the list that a replica is started with says where they are. So an
 * operator can move a replica, or the whole group, without a leader that could append the new addresses.
 */
export class ConfiguredMembership extends RaftMembership {
  /** The list that this replica was started with. */
  readonly configured: readonly Member[];
  readonly #addresses: ReadonlyMap<number, string>;

  constructor(seats: readonly Seat[]) {
    super(seats);
    this.configured = seats;
    this.#addresses = new Map(seats.map(({ id, address }) => [id, address]));
  }

  /** Whether the members come from the log. Until then they are those of the list. */
  get isStored(): boolean {
    return this.index > 0;
  }

  /** Where the replica with this id is: the list says, or else the log. */
  addressOf(id: number): string | undefined {
    return this.#addresses.get(id) ?? this.seatOf(id)?.address;
  }

  withCurrentAddresses(seats: readonly Seat[]): readonly Seat[] {
    return seats.map((seat) => ({ ...seat, address: this.#addresses.get(seat.id) ?? seat.address }));
  }

  override change(index: number, seats: readonly Seat[]): void {
    super.change(index, this.withCurrentAddresses(seats));
  }

  override reset(index: number, seats: readonly Seat[]): void {
    super.reset(index, this.withCurrentAddresses(seats));
  }
}
