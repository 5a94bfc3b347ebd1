import type { Member } from '../raft/entry.ts';
import type { ConfiguredMembership } from './configured-membership.ts';

/**
 * Counts a member's id only from that member's address, as its link announces it. Otherwise a replica that
 * has moved, and its old machine, would each vote under the same id. The new machine has an empty disk, so it
 * takes no part until every voter responds to it, and by then none of them listens to the old one.
 * That does not hold if a majority is replaced at once, whose old machines still listen to each other.
 */
export class PeerAddresses {
  readonly #membership: ConfiguredMembership;
  /** The id that each refused peer claims, by its address. */
  readonly #refused = new Map<string, number>();

  constructor(membership: ConfiguredMembership) {
    this.#membership = membership;
  }

  /** The connected peers whose id belongs to another address. */
  get misplaced(): readonly Member[] {
    return [...this.#refused].map(([address, id]) => ({ id, address }));
  }

  /** An unknown id is admitted, because the entry that adds it may be in this very message. */
  admit({ id, address }: Member): boolean {
    const isAdmitted = (this.#membership.addressOf(id) ?? address) === address;
    if (isAdmitted) this.#refused.delete(address);
    else this.#refused.set(address, id);
    return isAdmitted;
  }

  unlink(address: string): void {
    this.#refused.delete(address);
  }
}
