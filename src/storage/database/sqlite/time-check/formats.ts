/** The ways to write a time, which SQLite compares as texts or as numbers. */
import { isDate } from 'node:util/types';
import { isTimestampText } from '../../values/types.ts';

/**
 * - `iso`: `2030-01-02T03:04:05.000Z`, as Holdfast writes a Date.
 * - `sqlite`: `2030-01-02 03:04:05`, as SQLite's functions write a time.
 * - `date`: `2030-01-02`.
 * - `number`: such as `Date.now()` or `unixepoch()`.
 */
export type StoredFormat = 'iso' | 'sqlite' | 'date' | 'number';

/**
 * - `midnight`: the literal `'2030-01-02 00:00:00'`, which bounds a timestamp as its plain date does.
 * - `prefix`: the start of an ISO time as a literal, such as `'2030-01-02T03:04'`, which bounds one too.
 * - `day`: a given plain date that a value is to equal.
 * - `other`: any other text with a time of day.
 */
export type TimeFormat = StoredFormat | 'midnight' | 'prefix' | 'day' | 'other';

/** A smaller number is a year, or stands for "never". */
export const yearMax = 9999;

/** No spelling of a time is longer, not even that of `String(date)`. */
const timeTextLengthMax = 100;

const plainDate = /^\d{4}-\d\d-\d\d$/;
const sqliteTime = /^\d{4}-\d\d-\d\d \d\d:\d\d[\d:.]*$/;
const timeOfDay = /\d[:T]\d\d/i;

/** Returns undefined for a value that is no time. */
export function formatOfParameter(value: unknown): TimeFormat | undefined {
  if (typeof value === 'number' || typeof value === 'bigint') return value > yearMax ? 'number' : undefined;
  if (typeof value !== 'string') return isDate(value) ? 'iso' : undefined;
  if (value.length > timeTextLengthMax) return undefined;

  if (!timeOfDay.test(value)) return plainDate.test(value) ? 'date' : undefined;
  if (isTimestampText(value)) return 'iso';
  return sqliteTime.test(value) ? 'sqlite' : 'other';
}

const midnight = /^\d{4}-\d\d-\d\d 00:00(:00)?$/;
const startOfIsoTime = /^\d{4}-\d\d-\d\dT[\d:.]*$/;
const startsWithYear = /^\d{4}-/;

/** Returns undefined also for an open bound, which sorts correctly whatever its format. */
export function formatOfLiteral(value: string | number): TimeFormat | undefined {
  if (typeof value === 'number') return formatOfParameter(value);

  if (isOpenBound(value)) return undefined;
  if (startOfIsoTime.test(value)) return 'prefix';
  if (midnight.test(value)) return 'midnight';
  return startsWithYear.test(value) ? formatOfParameter(value) : undefined;
}

/** Whether a text stands for "always" or "never", as `'1970-01-01 00:00'` and `'9999-12-31 23:59'` do. */
export function isOpenBound(value: unknown): boolean {
  if (typeof value !== 'string' || !startsWithYear.test(value)) return false;

  const isEarlyNewYear = value < '1971' && value.startsWith('-01-01', 4);
  return isEarlyNewYear || value > '2200';
}

const formatsByFunction: ReadonlyMap<string, StoredFormat> = new Map([
  ['datetime', 'sqlite'],
  ['current_timestamp', 'sqlite'],
  ['date', 'date'],
  ['current_date', 'date'],
  ['unixepoch', 'number'],
  ['julianday', 'number'],
]);

export const formatOfFunction = (name: string): StoredFormat | undefined => formatsByFunction.get(name);

/** Takes the first argument of `strftime`. */
export function formatOfStrftime(given: string): StoredFormat | undefined {
  const pattern = given.replace('%F', '%Y-%m-%d');

  if (pattern === '%Y-%m-%dT%H:%M:%fZ') return 'iso';
  if (pattern === '%Y-%m-%d') return 'date';
  if (pattern === '%s') return 'number';
  return /^%Y-%m-%d (%H:%M|%T|%R)/.test(pattern) ? 'sqlite' : undefined;
}
