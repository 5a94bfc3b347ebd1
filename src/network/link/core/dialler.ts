import { type Core, doublingMs, unreachable } from '../../../foundation/std/index.ts';
import type { LinkLimits } from '../limits.ts';

export type DiallerEvent =
  /** Starts or stops maintaining a link to the address. */
  | { readonly type: 'want'; readonly wanted: boolean }
  /** The link is up, regardless of which side dialled. */
  | { readonly type: 'up' }
  /** `closed` means that the peer closed the link deliberately. */
  | { readonly type: 'down'; readonly stoodMs: number; readonly closed: boolean; readonly random: number }
  /** The dial failed. `lasting` means that a quick retry would fail too. `random` is in [0, 1). */
  | { readonly type: 'failed'; readonly lasting: boolean; readonly random: number }
  /** The delay of the last `wait` has elapsed. */
  | { readonly type: 'woken' };

export type DiallerEffect =
  | { readonly type: 'dial' }
  /** Abandons the dial in flight. */
  | { readonly type: 'abandon' }
  /** Schedules `woken` after the delay, replacing any earlier timer. Undefined cancels it. */
  | { readonly type: 'wait'; readonly delayMs: number | undefined };

/**
 * Decides when to dial one address: at once, and after each failure with a random backoff ("full jitter":
 * Brooker, Exponential Backoff And Jitter, 2015), so that processes that lost a peer do not reconnect
 * together. A deliberate close may be a restart, so the next dial follows soon; if the peer closes again
 * before the link is stable, the backoff grows.
 *
 * Invariant: at most one dial is in flight, and none while the link is up.
 */
export class Dialler implements Core<DiallerEvent, DiallerEffect> {
  readonly #limits: LinkLimits;
  #wanted = false;
  #state: 'idle' | 'waiting' | 'dialling' | 'up' = 'idle';
  #failures = 0;
  /** How often the peer has closed the link since it was last stable. */
  #closes = 0;

  constructor(limits: LinkLimits) {
    this.#limits = limits;
  }

  get wanted(): boolean {
    return this.#wanted;
  }

  step(event: DiallerEvent): readonly DiallerEffect[] {
    switch (event.type) {
      case 'want':
        this.#wanted = event.wanted;
        if (event.wanted) return this.#state === 'idle' ? this.#dial() : [];
        return this.#state === 'up' ? [] : this.#rest('idle');
      case 'up':
        return this.#rest('up');
      case 'down':
        return this.#state === 'up' ? this.#down(event) : [];
      case 'failed':
        if (this.#state !== 'dialling') return [];
        this.#failures += 1;
        return this.#waitFor(event.lasting ? this.#limits.refusedRetryMs : this.#backoffMs(event.random));
      case 'woken':
        return this.#state === 'waiting' ? this.#dial() : [];
      default:
        return unreachable(event);
    }
  }

  #down({ stoodMs, closed, random }: Extract<DiallerEvent, { type: 'down' }>): readonly DiallerEffect[] {
    const { refusedRetryMs, closedRetryMaxMs } = this.#limits;
    const stood = stoodMs >= this.#limits.stoodMs;
    const closesBefore = stood ? 0 : this.#closes;
    this.#failures = stood ? 0 : this.#failures + 1;
    this.#closes = closesBefore + (closed ? 1 : 0);
    const isUnwanted = closed && closesBefore > 0;
    if (!isUnwanted) return this.#waitFor(this.#backoffMs(random));
    return this.#waitFor(doublingMs(refusedRetryMs, closesBefore - 1, closedRetryMaxMs));
  }

  #dial(): readonly DiallerEffect[] {
    this.#state = 'dialling';
    return [{ type: 'dial' }];
  }

  #rest(state: 'idle' | 'up'): readonly DiallerEffect[] {
    const before = this.#state;
    this.#state = state;
    if (before === 'dialling') return [{ type: 'abandon' }];
    return before === 'waiting' ? [{ type: 'wait', delayMs: undefined }] : [];
  }

  #waitFor(delayMs: number): readonly DiallerEffect[] {
    this.#state = this.#wanted ? 'waiting' : 'idle';
    return this.#wanted ? [{ type: 'wait', delayMs }] : [];
  }

  #backoffMs(random: number): number {
    const { backoffMinMs, backoffMaxMs } = this.#limits;
    return random * doublingMs(backoffMinMs, this.#failures, backoffMaxMs);
  }
}
