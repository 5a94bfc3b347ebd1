/** The rule: a time is never used as a number, or compared with another format. What is unknown passes. */
import type { StoredFormat, TimeFormat } from './formats.ts';
import { isGiven, type Operand, type PossibleValues } from './operands.ts';
import type { StoredColumn } from './stored-columns.ts';
import type { NumericOperation, Split, ValueUse } from './uses.ts';

/** The format of an ordinary column in a mistake is the one that a scan has found. */
export type TimeMistake =
  | { readonly kind: 'comparison'; readonly subject: Operand; readonly other: Operand }
  | { readonly kind: NumericOperation; readonly subject: Operand };

/** Returns one of `formats` that an ordinary column holds, if there is one. */
export type FindFormat = (
  column: StoredColumn,
  formats: readonly StoredFormat[],
  other: Operand | undefined,
) => StoredFormat | undefined;

const clashingFormats: Readonly<Record<StoredFormat, readonly TimeFormat[]>> = {
  iso: ['sqlite', 'day', 'other', 'number'],
  sqlite: ['iso', 'day', 'other', 'number'],
  date: ['iso', 'sqlite', 'midnight', 'prefix', 'other', 'number'],
  number: ['iso', 'sqlite', 'midnight', 'prefix', 'date', 'day'],
};

/** Whether a stored or computed value of `format` compares wrongly with `other`. */
function clashes(format: StoredFormat, other: Operand): boolean {
  if (other.format === undefined) return false;

  // A plain date may bound a timestamp. But PostgreSQL cuts a given time down to the date beside it.
  const boundsTimestamp = format === 'date' && other.format !== 'number' && !isGiven(other);
  return !boundsTimestamp && clashingFormats[format].includes(other.format);
}

const isNumeric = ({ type }: StoredColumn): boolean => /int|real|floa|doub/.test(type);
const isDeclaredAsTime = ({ type }: StoredColumn): boolean => /^(date|timestamp)/.test(type);

function formatsToLookFor(column: StoredColumn): readonly StoredFormat[] {
  if (column.type === 'date') return ['iso', 'sqlite', 'date', 'number'];
  return isNumeric(column) || isDeclaredAsTime(column) ? ['iso', 'sqlite', 'number'] : ['iso', 'sqlite'];
}

/** Returns the format in which `subject` compares wrongly with `other`, if there is one. */
function clashingFormatOf(subject: Operand, other: Operand, find: FindFormat): TimeFormat | undefined {
  const { column } = subject;
  if (isGiven(subject) || other.format === undefined) return undefined;

  if (subject.format !== undefined)
    return clashes(subject.format as StoredFormat, other) ? subject.format : undefined;
  if (column === undefined) return undefined;
  if (other.origin === 'column' && isNumeric(column)) return 'number';

  // Otherwise a text that only resembles a time, in one row and in one request, would fail a search.
  const isCertainlyTime = other.isDate || (!isGiven(other) && other.format !== 'number');
  if (!isCertainlyTime && !isDeclaredAsTime(column)) return undefined;

  const formats = formatsToLookFor(column).filter((format) => clashes(format, other));
  return formats.length === 0 ? undefined : find(column, formats, other);
}

function mistakeInPair(one: Operand, another: Operand, find: FindFormat): TimeMistake | undefined {
  // The message begins with the column, if there is one.
  const isSwapped = another.origin === 'column' && one.origin !== 'column';
  const first = isSwapped ? another : one;
  const second = isSwapped ? one : another;

  const format = clashingFormatOf(first, second, find);
  if (format !== undefined) return { kind: 'comparison', subject: { ...first, format }, other: second };

  const reversed = clashingFormatOf(second, first, find);
  return reversed && { kind: 'comparison', subject: { ...second, format: reversed }, other: first };
}

/** Several values may belong to different rows, so one of them must clash with all of the other side. */
function mistakeAmong(
  candidates: readonly Operand[],
  others: readonly Operand[],
  find: FindFormat,
): TimeMistake | undefined {
  for (const candidate of candidates) {
    const isWrongWithAll = others.every((other) => mistakeInPair(candidate, other, find) !== undefined);
    if (isWrongWithAll && others[0] !== undefined) return mistakeInPair(candidate, others[0], find);
  }
  return undefined;
}

/**
 * An expression with a timestamp is one, as in `coalesce(closed, day)` or `coalesce(closed, ?)`. A date then
 * stands for its midnight, and a given time is not cut down to a date. The timestamp is judged for both.
 */
function asOneTimestamp(operands: readonly Operand[]): readonly Operand[] {
  const hasTimestamp =
    operands.length > 1 && operands.some((each) => each.format === 'iso' && !isGiven(each));
  if (!hasTimestamp) return operands;

  return operands.filter((each) => each.format !== 'date' && !(each.format === 'iso' && isGiven(each)));
}

/**
 * A given date, midnight or prefix sorts just before its instant. So it never equals a timestamp, and a
 * prefix bounds one only if the comparison divides there too, and not at `wrongSplit`.
 */
function withBoundJudged(operand: Operand, split: Split, wrongSplit: Split): Operand {
  const { format } = operand;
  if (format === 'prefix' && (split === 'around' || split === wrongSplit))
    return { ...operand, format: 'other' };
  if (split !== 'around') return operand;

  if (format === 'midnight') return { ...operand, format: 'sqlite' };
  return format === 'date' && isGiven(operand) ? { ...operand, format: 'day' } : operand;
}

function timeFormatOf({ format, column }: Operand, find: FindFormat): TimeFormat | undefined {
  if (format !== undefined) return format === 'number' || format === 'other' ? undefined : format;
  if (column === undefined || !isDeclaredAsTime(column)) return undefined;

  const textFormats = formatsToLookFor(column).filter((each) => each !== 'number');
  return find(column, textFormats, undefined);
}

function mistakeIn(
  use: ValueUse,
  parameters: readonly unknown[],
  find: FindFormat,
): TimeMistake | undefined {
  if (use.kind === 'comparison') {
    const operandsOf = (values: PossibleValues, wrongSplit: Split): readonly Operand[] =>
      asOneTimestamp(
        values.resolve(parameters).map((each) => withBoundJudged(each, use.split, wrongSplit)),
      );

    const right = operandsOf(use.right, 'after');
    if (right.length === 0) return undefined;

    const left = operandsOf(use.left, 'before');
    const hasOnePair = left.length === 1 && right.length === 1;
    return mistakeAmong(left, right, find) ?? (hasOnePair ? undefined : mistakeAmong(right, left, find));
  }

  for (const operand of use.values.resolve(parameters)) {
    const format = timeFormatOf(operand, find);
    if (format !== undefined) return { kind: use.kind, subject: { ...operand, format } };
  }
  return undefined;
}

export function firstMistakeIn(
  uses: readonly ValueUse[],
  parameters: readonly unknown[],
  find: FindFormat,
): TimeMistake | undefined {
  for (const use of uses) {
    const mistake = mistakeIn(use, parameters, find);
    if (mistake !== undefined) return mistake;
  }
  return undefined;
}
