import { limits } from '../limits.ts';
import type { CallAttempt, ChosenBy, PassedOver } from './attempt.ts';

/** Where an attempt went, and why. */
export interface LoadBalancerDecision {
  /** When the choice was made, in milliseconds on the monotonic clock. */
  atMs: number;
  instance: string;
  /** The attempt number, starting at 1. */
  attempt: number;
  by: ChosenBy;
  /** Why other instances were skipped; undefined if none was. */
  passedOver: readonly PassedOver[] | undefined;
}

/** The latest choices of an upstream. They are copied into reused slots, so no attempt is kept alive. */
export class RecentLoadBalancerDecisions {
  readonly #slots: LoadBalancerDecision[] = [];
  #next = 0;

  add(attempt: CallAttempt<unknown>, nowMs: number): void {
    const { endpoint, number, by, passedOver } = attempt;
    const slot = this.#slots[this.#next];
    if (slot === undefined) {
      this.#slots.push({ atMs: nowMs, instance: endpoint.instance.id, attempt: number, by, passedOver });
    } else {
      slot.atMs = nowMs;
      slot.instance = endpoint.instance.id;
      slot.attempt = number;
      slot.by = by;
      slot.passedOver = passedOver;
    }
    this.#next = (this.#next + 1) % limits.choicesKept;
  }

  /** Returns the choices, newest first. */
  all(): readonly Readonly<LoadBalancerDecision>[] {
    const { length } = this.#slots;
    return this.#slots.map(
      (_, index) => this.#slots[(this.#next - 1 - index + 2 * length) % length] as LoadBalancerDecision,
    );
  }
}
