import type { RaftMessage } from '../../messages.ts';

/** What a replica tells its peers about the identity of its log. */
export interface AnnouncedIdentity {
  readonly logId: number | undefined;
  readonly isBound: boolean;
}

/**
 * Which log this is. Terms and indexes cannot tell two logs apart, because each starts at term 1. So a leader
 * proposes a random id in an entry, and a replica binds to it when it learns that the entry is committed.
 *
 * Invariants: a log has at most one entry with an id, and a bound id never changes.
 */
export class LogIdentity implements AnnouncedIdentity {
  boundId: number | undefined;
  /** The entry that proposes an id, while it is in the log. */
  proposal: { readonly index: number; readonly logId: number } | undefined;

  get logId(): number | undefined {
    return this.boundId ?? this.proposal?.logId;
  }

  get isBound(): boolean {
    return this.boundId !== undefined;
  }

  /** The index of this log's uncommitted proposal, if the leader's log has another id. */
  conflictWith(leaderLogId: number | undefined): number | undefined {
    const isOther = leaderLogId !== undefined && leaderLogId !== this.logId;
    return isOther && !this.isBound ? this.proposal?.index : undefined;
  }
}

/** The messages of a replica that leads, or asks to. */
const leadingKinds: readonly RaftMessage['kind'][] = ['request-vote', 'append', 'heartbeat', 'timeout-now'];

/**
 * The identities of the connected peers. A peer announces its own before any other message, and again when
 * it changes. With it comes the latest log version that the peer knows.
 */
export class PeerIdentities {
  readonly #own: LogIdentity;
  readonly #announced = new Map<string, AnnouncedIdentity>();
  /** A version outlasts its link, so the members need not all be reachable at the same moment. */
  readonly #versions = new Map<string, number>();

  constructor(own: LogIdentity) {
    this.#own = own;
  }

  hear(address: string, identity: AnnouncedIdentity, version: number): void {
    this.#announced.set(address, identity);
    this.#versions.set(address, version);
  }

  unlink(address: string): void {
    this.#announced.delete(address);
  }

  /** Returns 0 for a peer that has announced no version. */
  latestVersionOf(address: string): number {
    return this.#versions.get(address) ?? 0;
  }

  logIdOf(address: string): number | undefined {
    return this.#announced.get(address)?.logId;
  }

  /** The addresses of the peers that are bound to another log than this replica is. */
  get foreign(): readonly string[] {
    return [...this.#announced.keys()].filter((address) => this.#isForeign(address));
  }

  /**
   * A bound replica accepts nothing from a peer that is bound to another id. A peer that merely lacks the id
   * lacks a committed entry, so it may follow but not lead.
   */
  accepts(address: string, kind: RaftMessage['kind']): boolean {
    if (!this.#own.isBound || this.logIdOf(address) === this.#own.logId) return true;
    return !this.#isForeign(address) && !leadingKinds.includes(kind);
  }

  #isForeign(address: string): boolean {
    const peer = this.#announced.get(address);
    return this.#own.isBound && peer?.isBound === true && peer.logId !== this.#own.logId;
  }
}
