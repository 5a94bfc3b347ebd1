import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';

/** The SQLSTATEs of a value that is too long, out of range, malformed, or too large for an index. */
const unstorableValueCodes = /^(22(001|003|007|008|021|P02|P05)|54000)$/;

function isUnstorableValue(error: unknown): error is Error {
  const isFromPostgres = error instanceof Error && 'severity' in error && 'code' in error;
  return isFromPostgres && unstorableValueCodes.test(String(error.code));
}

/**
 * Turns the error for a value that the database cannot store into a 4xx response. After a 500, a saga would
 * retry the step and then its compensation forever. A 4xx promises that nothing has happened, so this is only
 * for handlers whose whole effect is their transaction.
 */
export class UnstorableValueErrorMapper {
  readonly #rolledBack = new WeakSet<Error>();
  readonly #operation: string;
  readonly #log: Logger;

  constructor(operation: string, log: Logger) {
    this.#operation = operation;
    this.#log = log;
  }

  /** Records the error of a handler that has rolled back. Middleware still gets that error unchanged. */
  note(error: unknown): void {
    if (isUnstorableValue(error)) this.#rolledBack.add(error);
  }

  /** Throws `out_of_range` for an error that `note` has recorded, and rethrows any other error unchanged. */
  rethrow(error: unknown): never {
    if (!this.#rolledBack.has(error as Error)) throw error;

    this.#log.error({ status: 'value not storable', operation: this.#operation, error });
    throw new HoldfastError('out_of_range', 'A value is too large, too long or malformed to be stored.');
  }
}
