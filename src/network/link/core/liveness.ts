import type { LinkLimits } from '../limits.ts';

export type LivenessEvent = 'heartbeat' | 'silent' | 'dead';

/**
 * Heartbeats and failure detection for one connection. Any received byte shows that the peer is alive, and
 * the peer sends at least a heartbeat every `heartbeatMs`. A pause of this process does not count as silence
 * (`excuse`), because the peer's bytes are waiting to be read. Invariants: `silent` is reported once for each
 * silence; nothing follows `dead`.
 */
export class LivenessMonitor {
  readonly #limits: LinkLimits;
  #sentMs: number;
  #heardMs: number;
  #silent = false;
  #dead = false;

  constructor(limits: LinkLimits, nowMs: number) {
    this.#limits = limits;
    this.#sentMs = nowMs;
    this.#heardMs = nowMs;
  }

  get silent(): boolean {
    return this.#silent;
  }

  /** When `beat` must be called next. */
  get dueMs(): number {
    const { heartbeatMs, silenceMs, deadMs } = this.#limits;
    if (this.#dead) return Number.POSITIVE_INFINITY;
    return Math.min(this.#sentMs + heartbeatMs, this.#heardMs + (this.#silent ? deadMs : silenceMs));
  }

  sent(nowMs: number): void {
    this.#sentMs = nowMs;
  }

  /** Records input from the peer. Returns the length of the silence, if one had been reported. */
  heard(nowMs: number): number | undefined {
    const silentMs = nowMs - this.#heardMs;
    this.#heardMs = nowMs;
    if (!this.#silent) return undefined;
    this.#silent = false;
    return silentMs;
  }

  /** Records a pause of this process. Input that arrived meanwhile gets `graceMs` to be read. */
  excuse(pausedMs: number, nowMs: number): void {
    this.#heardMs = Math.min(nowMs, this.#heardMs + pausedMs + this.#limits.graceMs);
  }

  /** Returns what is due now. A returned heartbeat counts as sent, even if it is written later. */
  beat(nowMs: number): readonly LivenessEvent[] {
    const { heartbeatMs, silenceMs, deadMs } = this.#limits;
    const pulses: LivenessEvent[] = [];
    if (this.#dead) return pulses;
    const silentMs = nowMs - this.#heardMs;
    if (silentMs >= silenceMs && !this.#silent) {
      this.#silent = true;
      pulses.push('silent');
    }
    if (silentMs >= deadMs) {
      this.#dead = true;
      pulses.push('dead');
      return pulses;
    }
    // Sending up to half a period early lets all links of a process come to share one timer tick.
    if (nowMs - this.#sentMs >= heartbeatMs / 2) {
      this.#sentMs = nowMs;
      pulses.push('heartbeat');
    }
    return pulses;
  }
}
