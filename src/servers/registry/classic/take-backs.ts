import type { Enrolment, Enrolments } from './enrolments.ts';
import { limits } from './limits.ts';

/** Tracks rejected enrolments that may have been stored anyway, and removes them once that is possible. */
export class TakeBacks {
  readonly #enrolments: Enrolments;
  /** By incarnation, oldest first. */
  readonly #waiting = new Map<string, Enrolment>();

  constructor(enrolments: Enrolments) {
    this.#enrolments = enrolments;
  }

  /** `before` is the enrolment that it would have replaced. If there is one, both are equivalent. */
  add(enrolment: Enrolment, before: Enrolment | undefined): void {
    if (before !== undefined) return;
    this.#waiting.set(enrolment.incarnation, enrolment);
    const [oldest] = this.#waiting.keys();
    if (this.#waiting.size > limits.takeBacksMax && oldest !== undefined) this.#waiting.delete(oldest);
  }

  /** Removes the pending enrolments in order, and stops at the first failure. */
  async removeAll(): Promise<void> {
    for (const enrolment of [...this.#waiting.values()]) {
      const removed = await this.#enrolments.remove(enrolment);
      if (removed.result === 'failed') return;
      this.#waiting.delete(enrolment.incarnation);
    }
  }
}
