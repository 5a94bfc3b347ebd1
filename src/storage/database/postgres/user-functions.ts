import type { Clock } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';

/** Objects that came with PostgreSQL have lower ids. The simulator's functions stand in for such ones. */
export const hasUserFunctionsSql = `EXISTS (SELECT FROM pg_proc WHERE oid >= 16384
  AND pronamespace IS DISTINCT FROM to_regnamespace('holdfast_sim'))`;

const call = /[\w"]\(/;

/**
 * Whether a statement may run a function that is not PostgreSQL's own, directly or through a trigger, a
 * policy or a view. Such a function may change the session.
 */
export class UserFunctionWatch {
  readonly #clock: Clock;
  /** When each statement with a call was first sent. Another program may have just created its function. */
  readonly #firstSentMs = new Map<string, number>();
  #hasSeenAny = false;
  #checkedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes the result of `hasUserFunctionsSql`. */
  note(hasAny: boolean, requestedAtMs: number): void {
    this.#hasSeenAny ||= hasAny;
    this.#checkedAtMs = Math.max(this.#checkedAtMs, requestedAtMs);
  }

  mayRunIn(sql: string): boolean {
    if (this.#hasSeenAny) return true;
    if (!call.test(sql)) return false;
    // Beside so long a statement, a reset costs nothing.
    if (sql.length > limits.checkedStatementLengthMax) return true;

    if (this.#firstSentMs.size >= limits.checkedStatementsMax) this.#firstSentMs.clear();
    return this.#firstSentMs.getOrInsertComputed(sql, () => this.#clock.nowMs()) >= this.#checkedAtMs;
  }
}
