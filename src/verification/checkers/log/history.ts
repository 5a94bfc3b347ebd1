import { HoldfastError } from '../../../foundation/std/index.ts';
import { type TimedOperation, validateOperations } from '../linearizable/operation.ts';
import { limits } from './limits.ts';

/**
 * An append and the number that it was assigned. `failed` guarantees that the entry never appears. An append
 * without a response may appear once, or not at all.
 */
export type Append = TimedOperation<string, number | 'failed'>;

/** A read of the log entry with a given number. The output is null if there was no such entry. */
export type NumberRead = TimedOperation<number, string | null>;

export interface LogEntry {
  readonly number: number;
  readonly content: string;
}

/** A replica's final entries, in order. */
export interface FinalLog {
  readonly replica: string;
  readonly entries: readonly LogEntry[];
}

/**
 * The clients' operations, in any order, on a log that numbers its entries from 0, and the log's final
 * contents.
 */
export interface LogHistory {
  readonly appends: readonly Append[];
  readonly reads: readonly NumberRead[];
  /** Without final logs, the clients' observations are only compared with each other. */
  readonly finals: readonly FinalLog[];
}

/** Throws `invalid_argument` for impossible times, and `resource_exhausted` for too many operations. */
export function validateLogHistory({ appends, reads }: LogHistory): void {
  if (appends.length + reads.length > limits.operationsMax) {
    const sentence = `A history of a log has at most ${limits.operationsMax} operations.`;
    throw new HoldfastError('resource_exhausted', sentence);
  }
  validateOperations(appends);
  validateOperations(reads);
}
