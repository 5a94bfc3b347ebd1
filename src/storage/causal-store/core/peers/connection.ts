import { assert } from '../../../../foundation/std/index.ts';

/**
 * - `live`: the link is up, and the peer's messages arrive.
 * - `silent`: the link is up, but nothing has arrived for `limits.cutMs`.
 * - `down`: there is no link.
 */
export type ConnectionState = 'live' | 'silent' | 'down';

/** Whether a peer can be reached. All times are on the local monotonic clock. */
export class PeerConnection {
  #state: ConnectionState = 'down';
  /** Undefined in the state `live`, and before the first link. */
  #silentSinceMs: number | undefined;

  get state(): ConnectionState {
    return this.#state;
  }

  get isUp(): boolean {
    return this.#state !== 'down';
  }

  /** The latest time at which the peer is known to have been live. */
  lastLiveMs(nowMs: number): number {
    return this.#silentSinceMs ?? nowMs;
  }

  /** A lower bound on how long the peer has been silent or down. */
  silenceMs(nowMs: number): number {
    return nowMs - this.lastLiveMs(nowMs);
  }

  /** Returns the length of the silence that has ended. */
  becomeLive(nowMs: number): number {
    const silenceMs = this.silenceMs(nowMs);
    this.#state = 'live';
    this.#silentSinceMs = undefined;
    return silenceMs;
  }

  becomeSilent(sinceMs: number): void {
    this.#state = 'silent';
    this.#silentSinceMs ??= sinceMs;
  }

  becomeDown(nowMs: number): void {
    this.#state = 'down';
    this.#silentSinceMs ??= nowMs;
  }

  assertInvariants(): void {
    const hasSilence = this.#silentSinceMs !== undefined;
    assert(hasSilence === (this.#state !== 'live'), 'a silence is timed exactly while a peer is not live');
  }
}
