import type { LogEntry } from './history.ts';
import { isAppendObservation, type LogEntryObservation } from './observations.ts';
import { type LogViolation, logViolation, quoteEntryContent } from './violation.ts';

/** Checks that no entry number was assigned twice. `observations` must be sorted by entry number. */
export function findDuplicateEntryNumber(
  observations: readonly LogEntryObservation[],
): LogViolation | undefined {
  let last: LogEntryObservation | undefined;
  for (const observation of observations) {
    if (!isAppendObservation(observation)) continue;
    if (last?.number === observation.number) {
      const both = [last.operation, observation.operation];
      return logViolation('doubled', `Number ${observation.number} was given twice.`, both);
    }
    last = observation;
  }
  return undefined;
}

/**
 * Checks that the log holds, at each entry number, the entry that clients saw there. Without a final log, the
 * clients' observations are compared with each other.
 */
export function findEntryContentMismatch(
  observations: readonly LogEntryObservation[],
  log: readonly LogEntry[] | undefined,
): LogViolation | undefined {
  let reported: LogEntryObservation | undefined;
  for (const observation of observations) {
    if (observation.content === null) continue;
    if (log !== undefined) {
      const wrong = wrongIn(log, observation);
      if (wrong !== undefined) return wrong;
    } else if (reported?.number === observation.number && reported.content !== observation.content) {
      const both = [reported.operation, observation.operation];
      return logViolation(
        'altered',
        `Two clients received different results for number ${observation.number}.`,
        both,
      );
    }
    reported = observation;
  }
  return undefined;
}

function wrongIn(
  log: readonly LogEntry[],
  { number, content, operation }: LogEntryObservation,
): LogViolation | undefined {
  const entry = log[number];
  if (entry === undefined) {
    const end = log.length === 0 ? 'is empty' : `ends with ${log.length - 1}`;
    return logViolation('lost', `Number ${number} is not there: the log ${end}.`, [operation]);
  }
  if (entry.content === content) return undefined;
  return logViolation('altered', `Number ${number} is ${quoteEntryContent(entry.content)} in the end.`, [
    operation,
  ]);
}
