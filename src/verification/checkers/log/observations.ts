import type { LogHistory } from './history.ts';
import type { DrawnOperation } from './violation.ts';

/** One operation's evidence about a number: the entry there, and when it can have been appended. */
export interface Mark {
  readonly number: number;
  /** Null where the operation found nothing yet. */
  readonly content: string | null;
  /** The earliest time at which the entry can have been appended. */
  readonly notBeforeMs: number;
  /** The time by which the entry must have been appended. */
  readonly notAfterMs: number;
  readonly operation: DrawnOperation;
}

/** Returns the marks sorted by number. An operation without a number or a response leaves none. */
export function marksOf({ appends, reads }: LogHistory): readonly Mark[] {
  const marks: Mark[] = [];
  for (const operation of appends) {
    const { callMs, input, answer } = operation;
    if (answer === undefined || answer.output === 'failed') continue;
    const times = { notBeforeMs: callMs, notAfterMs: answer.returnMs };
    marks.push({ number: answer.output, content: input, ...times, operation });
  }
  for (const operation of reads) {
    const { callMs, input, answer } = operation;
    if (answer === undefined) continue;
    const times =
      answer.output === null
        ? { notBeforeMs: callMs, notAfterMs: Number.POSITIVE_INFINITY }
        : { notBeforeMs: Number.NEGATIVE_INFINITY, notAfterMs: answer.returnMs };
    marks.push({ number: input, content: answer.output, ...times, operation });
  }
  return marks.sort((one, other) => one.number - other.number);
}

export function isAppend({ operation }: Mark): boolean {
  return typeof operation.input === 'string';
}
