import {
  announcementRoundOf,
  encodeRaftMessage,
  type RaftMessage,
  raftMessageKinds,
} from '../../messages.ts';
import { latestLogVersion } from '../../version.ts';
import type { ReplicaEffect, Report } from '../events.ts';
import { RaftOutbox } from '../raft/outbox.ts';
import type { StoredState } from './stored-state.ts';

/**
 * Collects the effects of one step in order. It tells each peer the log's identity before any other message
 * (`identity.ts`), and puts this replica's mark into every message (`marks.ts`).
 */
export class AnnouncingOutbox extends RaftOutbox {
  readonly #state: StoredState;
  /** The connected peers to which `announceMark` has sent its message. */
  readonly #toldMark = new Set<string>();
  /** The last identity that each connected peer was told, as `announcementRoundOf` encodes it. */
  readonly #toldIdentities = new Map<string, number>();
  #effects: ReplicaEffect[] = [];

  constructor(state: StoredState) {
    super(state);
    this.#state = state;
  }

  get effects(): readonly ReplicaEffect[] {
    return this.#effects;
  }

  begin(nowMs: number): void {
    this.nowMs = nowMs;
    this.#effects = [];
  }

  override push(effect: ReplicaEffect): void {
    this.#effects.push(effect);
  }

  override report(report: Report): void {
    this.#effects.push({ type: 'report', report });
  }

  override send(to: string, message: RaftMessage): void {
    if (!this.linked.has(to)) return;
    if (this.#toldIdentities.has(to)) this.announceIdentity(to);

    const payload = encodeRaftMessage(message, this.#state);
    this.#effects.push({ type: 'send', to, kind: raftMessageKinds[message.kind], payload });
  }

  link(address: string): void {
    this.linked.add(address);
    this.announceIdentity(address);
  }

  unlink(address: string): void {
    this.linked.delete(address);
    this.#toldMark.delete(address);
    this.#toldIdentities.delete(address);
  }

  /**
   * Tells each peer, once per connection, that this replica has durable votes or entries. Followers do not
   * otherwise talk to each other, and a replica that no peer remembers takes their log for a different one.
   * Only the header matters: a response of term 0 has no other effect.
   */
  announceMark(): void {
    if (this.#state.mark === 0) return;
    for (const address of this.linked) {
      if (!this.#toldMark.has(address)) this.send(address, { kind: 'heard', term: 0, round: 0 });
      this.#toldMark.add(address);
    }
  }

  /** Tells a peer the identity of this log, unless it knows the current one. */
  announceIdentity(to: string): void {
    const { id, identity } = this.#state;
    const round = announcementRoundOf(identity);
    if (this.#toldIdentities.get(to) === round) return;
    this.#toldIdentities.set(to, round);

    // The version takes the place of the mark, because a peer of another log must not remember this replica.
    const payload = encodeRaftMessage({ kind: 'heard', term: 0, round }, { id, mark: latestLogVersion });
    this.#effects.push({ type: 'send', to, kind: raftMessageKinds.heard, payload });
  }
}
