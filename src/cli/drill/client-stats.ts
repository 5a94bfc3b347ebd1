import type { DrillClientStatsSample } from '../../operations/control/index.ts';
import type { ClientOperation } from '../../operations/topology/index.ts';
import { limits } from './limits.ts';

/** Latency and errors of a drill's clients, in total and since the last sample. */
export class DrillClientStats {
  operations = 0;
  errors = 0;
  longestStallMs = 0;
  readonly firstErrors: string[] = [];
  /** For each client whose last operation failed, the time at which its stall began. */
  readonly #waiting = new Map<string, number>();
  #sinceMs: number;
  #before = { operations: 0, errors: 0 };
  #slowestMs = 0;
  #endMs = Number.POSITIVE_INFINITY;

  constructor(nowMs: number) {
    this.#sinceMs = nowMs;
  }

  /**
   * Marks the end of the load. Later operations belong to the drill's final checks, so they do not count as
   * load and are reported only if they fail.
   */
  end(nowMs: number): void {
    this.#endMs = nowMs;
  }

  record({ client, startMs, error }: ClientOperation, nowMs: number): void {
    // An operation after the end is still recorded if it ends a client's stall, so that the stall's full
    // length is measured.
    if (startMs >= this.#endMs && error === undefined && !this.#waiting.has(client)) return;
    this.operations += 1;
    this.#slowestMs = Math.max(this.#slowestMs, nowMs - startMs);
    const sinceMs = this.#waiting.get(client) ?? startMs;
    this.longestStallMs = Math.max(this.longestStallMs, nowMs - sinceMs);
    if (error === undefined) {
      this.#waiting.delete(client);
      return;
    }
    this.#waiting.set(client, sinceMs);
    this.errors += 1;
    if (this.firstErrors.length < limits.errorsShownMax) {
      this.firstErrors.push(`${client}: ${error.slice(0, limits.errorCharactersMax)}`);
    }
  }

  /** What was recorded since the last call. */
  take(nowMs: number): DrillClientStatsSample {
    const { operations, errors } = this;
    const sample: DrillClientStatsSample = {
      forMs: Math.round(nowMs - this.#sinceMs),
      operations: operations - this.#before.operations,
      errors: errors - this.#before.errors,
      slowestMs: Math.round(this.#slowestMs),
    };
    this.#before = { operations, errors };
    this.#sinceMs = nowMs;
    this.#slowestMs = 0;
    return sample;
  }
}
