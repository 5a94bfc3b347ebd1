import { alignedPeriodMs, type Clock, type Timer } from '../../foundation/host/index.ts';
import type { LinkLimits } from './limits.ts';
import type { LinkSession } from './session.ts';

/**
 * One timer for the heartbeats and silence checks of all links of a process. If it fires much too late, this
 * process was paused: no peer counts as silent for that time, and pending input is read first.
 */
export class HeartbeatTimer {
  readonly #clock: Clock;
  readonly #limits: LinkLimits;
  readonly #sessions = new Set<LinkSession>();
  readonly #onPaused: (pausedMs: number) => void;
  #timer: Timer | undefined;
  #dueMs = 0;

  constructor(clock: Clock, limits: LinkLimits, onPaused: (pausedMs: number) => void) {
    this.#clock = clock;
    this.#limits = limits;
    this.#onPaused = onPaused;
  }

  add(session: LinkSession): void {
    this.#sessions.add(session);
    // A timer that is already set needs no change: it fires before the new link's first heartbeat is due.
    if (this.#timer === undefined) this.#arm();
  }

  remove(session: LinkSession): void {
    this.#sessions.delete(session);
    if (this.#sessions.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Detects a pause of this process before the input that arrived during it is read. */
  catchUp(): void {
    if (this.#timer === undefined || !this.#isPause(this.#clock.nowMs() - this.#dueMs)) return;
    this.#timer.cancel();
    this.#beat();
  }

  #arm(): void {
    let dueMs = Number.POSITIVE_INFINITY;
    for (const { liveness } of this.#sessions) dueMs = Math.min(dueMs, liveness.dueMs);
    const nowMs = this.#clock.nowMs();
    const remainingMs = Math.min(Math.max(0, dueMs - nowMs), this.#limits.heartbeatMs);
    const delayMs = alignedPeriodMs(this.#clock, remainingMs);
    this.#dueMs = nowMs + delayMs;
    this.#timer = this.#clock.setTimer(delayMs, () => this.#beat());
  }

  #isPause(lateMs: number): boolean {
    return lateMs >= this.#limits.heartbeatMs;
  }

  #beat(): void {
    this.#timer = undefined;
    const nowMs = this.#clock.nowMs();
    const lateMs = nowMs - this.#dueMs;
    if (this.#isPause(lateMs)) {
      for (const { liveness } of this.#sessions) liveness.excuse(lateMs, nowMs);
      this.#onPaused(lateMs);
    }
    for (const session of [...this.#sessions]) session.beat(nowMs);
    if (this.#sessions.size > 0 && this.#timer === undefined) this.#arm();
  }
}
