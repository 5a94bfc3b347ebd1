import { limits } from '../../limits.ts';

/**
 * The volatile state on leaders (figure 2), for one follower: `nextIndex` and `matchIndex`. The follower is
 * in one of three states, which etcd has too:
 *
 * - `probing`: the leader searches for the last entry that both logs share, one request at a time.
 * - `replicating`: it has found that entry, and sends more without waiting for responses (thesis, 10.2.1).
 * - `snapshot`: the follower needs entries that a snapshot has replaced.
 */
export class FollowerProgress {
  /** The highest index that the follower has replicated durably. */
  matchIndex = 0;
  /** The index of the next entry to send. */
  nextIndex: number;
  state: 'probing' | 'replicating' | 'snapshot' = 'probing';
  /** When the follower was last heard in this term. It starts with a full timeout in which to respond. */
  heardMs: number;
  /** The last heartbeat that the follower has acknowledged. */
  round = 0;
  /**
   * The time since which the follower has been reachable and replicating, or undefined if it currently is
   * not.
   */
  steadySinceMs: number | undefined;
  /** The last index of each unacknowledged message with entries. */
  #inFlight: number[] = [];
  #isWaiting = false;
  /** The earliest time at which an unanswered probe is repeated again. */
  #repeatAtMs = 0;
  /** A learner's current round of catching up, which ends when it has the entry at `index`. */
  #catchUp: { readonly index: number; readonly sinceMs: number } | undefined;

  constructor(next: number, nowMs: number) {
    this.nextIndex = next;
    this.heardMs = nowMs;
  }

  mayTake(messagesMax: number): boolean {
    if (this.state === 'replicating') return this.#inFlight.length < messagesMax;
    return this.state === 'probing' && !this.#isWaiting;
  }

  /** Records that the entries up to `last` are in flight. */
  sent(last: number): void {
    if (this.state === 'probing') {
      this.#isWaiting = true;
      return;
    }
    if (last >= this.nextIndex) this.#inFlight.push(last);
    this.nextIndex = last + 1;
  }

  appended(match: number, nowMs: number): void {
    if (match > this.matchIndex) this.matchIndex = match;
    if (this.state === 'snapshot') return;
    if (this.state === 'probing') {
      this.state = 'replicating';
      this.steadySinceMs ??= nowMs;
      this.nextIndex = this.matchIndex + 1;
    }
    const first = this.#inFlight.findIndex((last) => last > match);
    this.#inFlight.splice(0, first < 0 ? this.#inFlight.length : first);
  }

  /** The follower lacks the entry before `next`, or has a different one. */
  rejected(next: number): void {
    if (this.state === 'snapshot') return;
    this.#probe(Math.max(this.matchIndex + 1, next));
  }

  /**
   * Records that the follower has acknowledged a heartbeat. It is reachable, so the leader may resend
   * messages that were never acknowledged. It does so once in a heartbeat interval, because reads cause
   * many more heartbeats, whose responses overtake an acknowledgement that waits for the disk.
   */
  heard(round: number): void {
    if (round > this.round) this.round = round;
    if (!this.#isWaiting || this.heardMs < this.#repeatAtMs) return;

    this.#repeatAtMs = this.heardMs + limits.heartbeatMs;
    this.#isWaiting = false;
  }

  /**
   * Advances a learner's rounds of catching up (thesis, 4.2.1). A round replicates what the leader had when
   * it began. Returns true once a round was short: under load, a learner may never have the latest entry.
   */
  catchUp(lastIndex: number, nowMs: number): boolean {
    this.#catchUp ??= { index: lastIndex, sinceMs: nowMs };
    const { index, sinceMs } = this.#catchUp;
    if (this.state !== 'replicating' || this.matchIndex < index) return false;

    this.#catchUp = { index: lastIndex, sinceMs: nowMs };
    return nowMs - sinceMs <= limits.catchUpRoundMs || this.matchIndex >= lastIndex;
  }

  /** Records that a snapshot up to `index` is being sent. */
  sendingSnapshot(index: number): void {
    this.#probe(index + 1);
    this.state = 'snapshot';
  }

  /** The snapshot transfer completed or broke off; the next response shows which. */
  snapshotEnded(): void {
    if (this.state === 'snapshot') this.#probe(this.nextIndex);
  }

  /** Resets the progress after a reconnect, because the follower may have restarted with less on its disk. */
  linked(): void {
    const next = this.matchIndex > 0 ? this.matchIndex + 1 : this.nextIndex;
    this.matchIndex = 0;
    this.steadySinceMs = undefined;
    this.#probe(next);
  }

  #probe(next: number): void {
    this.state = 'probing';
    this.nextIndex = next;
    this.#isWaiting = false;
    this.#inFlight = [];
  }
}
