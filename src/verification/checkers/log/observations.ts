import type { LogHistory } from './history.ts';
import type { LogDiagramOperation } from './violation.ts';

/** What one operation shows about a position of the log: its entry, and when that can have been appended. */
export interface LogEntryObservation {
  readonly number: number;
  /** Null where the operation found nothing yet. */
  readonly content: string | null;
  /** The earliest time at which the entry can have been appended. */
  readonly notBeforeMs: number;
  /** The time by which the entry must have been appended. */
  readonly notAfterMs: number;
  readonly operation: LogDiagramOperation;
}

/** Returns the observations sorted by number. An operation without a number or a response has none. */
export function logEntryObservationsOf({ appends, reads }: LogHistory): readonly LogEntryObservation[] {
  const observations: LogEntryObservation[] = [];
  for (const operation of appends) {
    const { callMs, input, answer } = operation;
    if (answer === undefined || answer.output === 'failed') continue;
    const times = { notBeforeMs: callMs, notAfterMs: answer.returnMs };
    observations.push({ number: answer.output, content: input, ...times, operation });
  }

  for (const operation of reads) {
    const { callMs, input, answer } = operation;
    if (answer === undefined) continue;
    const times =
      answer.output === null
        ? { notBeforeMs: callMs, notAfterMs: Number.POSITIVE_INFINITY }
        : { notBeforeMs: Number.NEGATIVE_INFINITY, notAfterMs: answer.returnMs };
    observations.push({ number: input, content: answer.output, ...times, operation });
  }

  return observations.sort((one, other) => one.number - other.number);
}

export function isAppendObservation({ operation }: LogEntryObservation): boolean {
  return typeof operation.input === 'string';
}
