import { checkOptions, type KnownOptions } from '../../../foundation/std/index.ts';
import { findDuplicateEntryNumber, findEntryContentMismatch } from './contents.ts';
import { longestAgreedReplicaLog } from './finals.ts';
import { type LogHistory, validateLogHistory } from './history.ts';
import { logEntryObservationsOf } from './observations.ts';
import { findRealTimeOrderViolation } from './real-time.ts';
import { findPhantomLogEntry } from './unexplained.ts';
import type { LogViolation } from './violation.ts';

export type LogVerdict = { readonly ok: true } | { readonly ok: false; readonly violation: LogViolation };

export interface LogCheckOptions {
  /** The number of entries before the history began; 0 by default. */
  readonly firstNumber?: number;
  /** Whether an entry that no client of the history appended may come from another writer. */
  readonly isForeign?: (content: string) => boolean;
}

const logCheckOptions: KnownOptions<LogCheckOptions> = { firstNumber: true, isForeign: true };

/**
 * Checks a replicated log: each acknowledged append is there exactly once, at its number and with its
 * content; numbers are consecutive and follow real time; no failed append is there; an append without a
 * response is there at most once; replicas are equal; and reads agree. A history that passes is linearizable.
 * It takes the time of a sort. Appends with equal content are interchangeable, so use unique contents to miss
 * nothing. Throws `invalid_argument` for an operation that returns before its invocation, and
 * `resource_exhausted` beyond the bounds in limits.ts.
 */
export function checkLog(history: LogHistory, options: LogCheckOptions = {}): LogVerdict {
  checkOptions('checkLog', options, logCheckOptions);
  const { firstNumber = 0, isForeign = () => false } = options;
  validateLogHistory(history);

  const log = longestAgreedReplicaLog(history.finals);
  if (log !== undefined && 'kind' in log) return { ok: false, violation: log };

  const observations = logEntryObservationsOf(history);
  const violation =
    findDuplicateEntryNumber(observations) ??
    findEntryContentMismatch(observations, log) ??
    findRealTimeOrderViolation(observations, firstNumber) ??
    (log === undefined
      ? undefined
      : findPhantomLogEntry(history.appends, observations, log, { firstNumber, isForeign }));
  return violation === undefined ? { ok: true } : { ok: false, violation };
}
