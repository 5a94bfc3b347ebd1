import { limits } from '../limits.ts';
import type { Incarnation } from './nodes.ts';
import {
  compareVersions,
  type IncarnationStartRecord,
  type MemberChange,
  type WriteVersion,
} from './record.ts';

/**
 * The write that last set a membership register. The higher rank wins, and within a rank the higher version.
 */
export interface MembershipWriteVersion extends WriteVersion {
  readonly rank: number;
}

/**
 * The precedence of membership writes. An operator's change or a join overrides the implicit writes of a
 * start: an incarnation's first record binds its node to an address, and the initial member list adds its
 * addresses.
 */
const ranks = {
  presence: { opening: 0, list: 1, word: 2 },
  binding: { list: 0, opening: 1, word: 2 },
} as const;

export const highestMembershipWriteRank = 2;

/** Marks a removal by which a replica has given up its former address. It keeps nobody out. */
export const vacated = '0000000000000000';

export interface MemberPresenceLwwRegister {
  readonly present: boolean;
  readonly by: MembershipWriteVersion;
}

/** The membership of an address that was never written. Any write overrides it. */
const unheardOf: MemberPresenceLwwRegister = {
  present: false,
  by: { rank: 0, stamp: 0, origin: '', sequence: 0 },
};

export interface AddressToNodeBinding {
  /**
   * For a member, the node bound to its address; undefined means that a replica there must join first, unless
   * the address was in the initial member list. For a former member, `vacated` if it has moved away.
   */
  readonly node: string | undefined;
  readonly by: MembershipWriteVersion;
}

export interface ReplicaMember {
  readonly address: string;
  readonly presence: MemberPresenceLwwRegister;
  readonly binding: AddressToNodeBinding;
}

/**
 * The store's membership, as replicated state whose updates commute. An address has two registers: whether it
 * is a member, and which node is bound to it. Each keeps its highest write.
 */
export class ReplicatedMembership {
  readonly #members = new Map<string, ReplicaMember>();

  get(address: string): ReplicaMember | undefined {
    return this.#members.get(address);
  }

  /** All current and former members. */
  all(): IterableIterator<ReplicaMember> {
    return this.#members.values();
  }

  /** The current members, in the order in which they joined. */
  present(): ReplicaMember[] {
    return [...this.#members.values()].filter(isPresent).sort(inJoiningOrder);
  }

  has(address: string): boolean {
    const member = this.#members.get(address);
    return member !== undefined && isPresent(member);
  }

  /** Whether an operator has removed the address, or its replica has moved away. */
  isRemoved(address: string): boolean {
    const member = this.#members.get(address);
    return member !== undefined && isMemberRemoved(member);
  }

  isRemovedByOperator(address: string): boolean {
    const member = this.#members.get(address);
    return member !== undefined && isMemberRemovedByOperator(member);
  }

  /** The members as they would be without the initial list: present from a start on, or unknown. */
  withoutList(incarnations: readonly Incarnation[]): ReplicaMember[] {
    const started = [...this.#members.values()].filter((member) => !hasMemberNeverStarted(member));
    return started.map((member) => {
      if (member.presence.by.rank !== ranks.presence.list) return member;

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
    const stamps = [presence?.by, binding?.by].map((by) =>
      by?.rank === highestMembershipWriteRank ? by.stamp : 0,
    );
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

  /** Adds the initial member list. Each address is bound to the first node that starts there. */
  found(addresses: readonly string[]): void {
    addresses.forEach((address, index) => {
      this.#set(registers(address, true, undefined, 'list', { stamp: 0, origin: '', sequence: index + 1 }));
    });
  }

  change(change: MemberChange): void {
    const member = registers(change.address, change.present, change.who, 'word', change);
    this.#set(change.rebinds ? { ...member, presence: unheardOf } : member);
  }

  /** Binds a starting node to its address, which may have changed. */
  open(opening: IncarnationStartRecord): void {
    const { address, leaves, node } = opening;
    this.#set(registers(address, true, node, leaves === undefined ? 'opening' : 'word', opening));
    if (leaves !== undefined) this.#set(registers(leaves, false, undefined, 'word', opening));
  }

  /** Merges another replica's entry for a member. */
  merge(member: ReplicaMember): void {
    this.#set(member);
  }

  #set({ address, presence, binding }: ReplicaMember): void {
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
export function isLaterChange(one?: MembershipWriteVersion, two?: MembershipWriteVersion): boolean {
  return one !== undefined && two !== undefined && compareMembershipVersions(one, two) > 0;
}

function compareMembershipVersions(one: MembershipWriteVersion, two: MembershipWriteVersion): number {
  return one.rank - two.rank || compareVersions(one, two);
}

/** Of two starts, the first counts, so that a restart does not change the order of the members. */
function winningPresence(
  one: MemberPresenceLwwRegister,
  two: MemberPresenceLwwRegister,
): MemberPresenceLwwRegister {
  const areStarts = [one, two].every(({ present, by }) => present && by.rank === ranks.presence.opening);
  if (!areStarts) return later(one, two);
  return later(one, two) === one ? two : one;
}

function later<R extends { readonly by: MembershipWriteVersion }>(one: R, two: R): R {
  return compareMembershipVersions(one.by, two.by) > 0 ? one : two;
}

function registers(
  address: string,
  present: boolean,
  node: string | undefined,
  source: 'list' | 'opening' | 'word',
  { stamp, origin, sequence }: WriteVersion,
): ReplicaMember {
  const version = { stamp, origin, sequence };
  return {
    address,
    presence: { present, by: { rank: ranks.presence[source], ...version } },
    binding: { node, by: { rank: ranks.binding[source], ...version } },
  };
}

/** Whether the member is in the initial list and no node has been bound to it yet. */
export function hasMemberNeverStarted({ binding }: ReplicaMember): boolean {
  return binding.node === undefined && binding.by.rank === ranks.binding.list;
}

/** An address whose node has been admitted, and whose first record has yet to arrive, is not removed. */
export function isMemberRemoved({ presence }: ReplicaMember): boolean {
  return !presence.present && presence.by.rank === ranks.presence.word;
}

/** A binding by another write does not say what was removed: it is an admission that raced with a move. */
export function isMemberRemovedByOperator(member: ReplicaMember): boolean {
  const { presence, binding } = member;
  const isOneWrite = compareMembershipVersions(presence.by, binding.by) === 0;
  return isMemberRemoved(member) && isOneWrite && binding.node !== vacated;
}

function isPresent({ presence }: ReplicaMember): boolean {
  return presence.present;
}

function inJoiningOrder(one: ReplicaMember, two: ReplicaMember): number {
  return compareVersions(one.presence.by, two.presence.by);
}
