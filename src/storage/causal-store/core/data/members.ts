import { limits } from '../../limits.ts';
import type { Incarnation } from './nodes.ts';
import { compareVersions, type MemberChange, type Opening, type WriteVersion } from './record.ts';

/** The record that last set a register. The higher rank wins, and within a rank the later timestamp. */
export interface MemberVersion extends WriteVersion {
  readonly rank: number;
}

/**
 * Three things set the registers of an address: the initial members, an incarnation's opening, and a member
 * change, which an operator or an admission writes. A member change overrides the other two.
 */
const ranks = {
  presence: { opening: 0, initial: 1, change: 2 },
  binding: { initial: 0, opening: 1, change: 2 },
} as const;

/** The highest rank. */
export const memberChangeRank = 2;

/** Stands for the node in a departure: a removal that follows from a move, and keeps nobody out. */
export const vacated = '0000000000000000';

/** Whether an address is a member. */
export interface PresenceRegister {
  readonly present: boolean;
  readonly by: MemberVersion;
}

/** The presence of an address that was never written. Any write overrides it. */
const unheardOf: PresenceRegister = {
  present: false,
  by: { rank: 0, stamp: 0, origin: '', sequence: 0 },
};

/** Which node is at an address. */
export interface BindingRegister {
  /**
   * For a member, the node bound to its address; undefined means that a replica there must join first, unless
   * the address is an initial member. For a former member, `vacated` after a departure.
   */
  readonly node: string | undefined;
  readonly by: MemberVersion;
}

export interface Member {
  readonly address: string;
  readonly presence: PresenceRegister;
  readonly binding: BindingRegister;
}

/**
 * The store's membership, as replicated state whose updates commute. An address has two registers: whether it
 * is a member, and which node is bound to it. Each keeps its highest write.
 */
export class Members {
  readonly #members = new Map<string, Member>();

  get(address: string): Member | undefined {
    return this.#members.get(address);
  }

  /** All current and former members. */
  all(): IterableIterator<Member> {
    return this.#members.values();
  }

  /** The current members, in the order in which they joined. */
  present(): Member[] {
    return [...this.#members.values()].filter(isPresent).sort(inJoiningOrder);
  }

  has(address: string): boolean {
    const member = this.#members.get(address);
    return member !== undefined && isPresent(member);
  }

  /** Whether an operator has removed the address, or it has departed. */
  isRemoved(address: string): boolean {
    const member = this.#members.get(address);
    return member !== undefined && isMemberRemoved(member);
  }

  isRemovedByOperator(address: string): boolean {
    const member = this.#members.get(address);
    return member !== undefined && isMemberRemovedByOperator(member);
  }

  /** The members as they would be without the initial members: present from a start on, or unknown. */
  withoutInitial(incarnations: readonly Incarnation[]): Member[] {
    const started = [...this.#members.values()].filter((member) => !hasMemberNeverStarted(member));
    return started.map((member) => {
      if (member.presence.by.rank !== ranks.presence.initial) return member;

      const start = incarnations.find(({ node }) => node === member.binding.node);
      if (start === undefined) return { ...member, presence: unheardOf };

      const by = { rank: ranks.presence.opening, stamp: start.stamp, origin: start.origin, sequence: 1 };
      return { ...member, presence: { present: true, by } };
    });
  }

  /**
   * The timestamp for a change that replicas make by themselves: just after the changes to this address that
   * are known here. So it never undoes an operator's concurrent change.
   */
  automaticStamp(address: string): number {
    const { presence, binding } = this.#members.get(address) ?? {};
    const stamps = [presence?.by, binding?.by].map((by) => (by?.rank === memberChangeRank ? by.stamp : 0));
    return Math.max(...stamps) + 1;
  }

  /** The nodes that are bound to an address. */
  boundNodes(): Set<string> {
    const bound = new Set<string>();
    for (const { binding } of this.#members.values())
      if (binding.node !== undefined) bound.add(binding.node);
    return bound;
  }

  /** Whether another address can be added. Former members count towards the limit. */
  hasRoomFor(address: string): boolean {
    if (!this.#members.has(address) && this.#members.size >= limits.addressesMax) return false;
    const others = [...this.#members.values()].filter((member) => member.address !== address);
    return others.filter((member) => !isMemberRemoved(member)).length < limits.membersMax;
  }

  /** Adds the initial members. Each address is bound to the first node that starts there. */
  addInitial(addresses: readonly string[]): void {
    addresses.forEach((address, index) => {
      this.#set(
        registers(address, true, undefined, 'initial', { stamp: 0, origin: '', sequence: index + 1 }),
      );
    });
  }

  change(change: MemberChange): void {
    const member = registers(change.address, change.present, change.who, 'change', change);
    this.#set(change.rebinds ? { ...member, presence: unheardOf } : member);
  }

  /** Binds a starting node to its address, which may have changed. */
  open(opening: Opening): void {
    const { address, leaves, node } = opening;
    this.#set(registers(address, true, node, leaves === undefined ? 'opening' : 'change', opening));
    if (leaves !== undefined) this.#set(registers(leaves, false, undefined, 'change', opening));
  }

  /** Merges another replica's entry for a member. */
  merge(member: Member): void {
    this.#set(member);
  }

  #set({ address, presence, binding }: Member): void {
    const known = this.#members.get(address);
    if (known === undefined) {
      this.#members.set(address, { address, presence, binding });
      return;
    }
    this.#members.set(address, {
      address,
      presence: winningPresence(presence, known.presence),
      binding: later(binding, known.binding),
    });
  }
}

/** Whether both changes are known, and the first overrides the second. */
export function isLaterChange(one?: MemberVersion, two?: MemberVersion): boolean {
  return one !== undefined && two !== undefined && compareMemberVersions(one, two) > 0;
}

function compareMemberVersions(one: MemberVersion, two: MemberVersion): number {
  return one.rank - two.rank || compareVersions(one, two);
}

/** Of two starts, the first counts, so that a restart does not change the order of the members. */
function winningPresence(one: PresenceRegister, two: PresenceRegister): PresenceRegister {
  const areStarts = [one, two].every(({ present, by }) => present && by.rank === ranks.presence.opening);
  if (!areStarts) return later(one, two);
  return later(one, two) === one ? two : one;
}

function later<R extends { readonly by: MemberVersion }>(one: R, two: R): R {
  return compareMemberVersions(one.by, two.by) > 0 ? one : two;
}

function registers(
  address: string,
  present: boolean,
  node: string | undefined,
  source: 'initial' | 'opening' | 'change',
  { stamp, origin, sequence }: WriteVersion,
): Member {
  const version = { stamp, origin, sequence };
  return {
    address,
    presence: { present, by: { rank: ranks.presence[source], ...version } },
    binding: { node, by: { rank: ranks.binding[source], ...version } },
  };
}

/** Whether the member is an initial one and no node has been bound to it yet. */
export function hasMemberNeverStarted({ binding }: Member): boolean {
  return binding.node === undefined && binding.by.rank === ranks.binding.initial;
}

/** An address whose node has been admitted, and whose first record has yet to arrive, is not removed. */
export function isMemberRemoved({ presence }: Member): boolean {
  return !presence.present && presence.by.rank === ranks.presence.change;
}

/** Whether the removal keeps a replica out. A move does not, also if an admission has raced with it. */
export function isMemberRemovedByOperator(member: Member): boolean {
  const { presence, binding } = member;
  const isOneWrite = compareMemberVersions(presence.by, binding.by) === 0;
  return isMemberRemoved(member) && isOneWrite && binding.node !== vacated;
}

function isPresent({ presence }: Member): boolean {
  return presence.present;
}

function inJoiningOrder(one: Member, two: Member): number {
  return compareVersions(one.presence.by, two.presence.by);
}
