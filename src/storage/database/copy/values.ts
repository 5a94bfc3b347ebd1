/** How a value of SQLite is written for PostgreSQL, and whether PostgreSQL has stored that same value. */

import type { SQLOutputValue } from 'node:sqlite';
import { isDeepStrictEqual } from 'node:util';

const isTimestampType = (type: string): boolean => type === 'timestamp' || type === 'timestamptz';

export const isNumberType = (type: string): boolean =>
  ['int2', 'int4', 'int8', 'numeric', 'float4', 'float8'].includes(type);

/** Returns why a value cannot be sent to a column of this type, if it cannot. */
export function problemOf(value: SQLOutputValue, type: string): string | undefined {
  if (value === null) return undefined;
  if (typeof value === 'object') return type === 'bytea' ? undefined : `bytes are not of the type ${type}`;
  if (type === 'bytea') return 'the column is for bytes, and the value is text or a number';

  if (typeof value !== 'string') {
    return isTimestampType(type)
      ? 'a number may count seconds or milliseconds, so store it as text such as 2030-01-31T09:00:00.000Z'
      : undefined;
  }
  if (value.includes('\0')) return 'PostgreSQL cannot store NUL in text';
  if (type === 'timestamp' && isReadAsOtherInstant(value)) {
    return (
      'a TIMESTAMP is read as local time, which is another instant here. ' +
      'Use TIMESTAMPTZ, or set TZ=UTC for the copy and the service'
    );
  }
  return undefined;
}

/** A TIMESTAMP gets the time in UTC, and the driver reads it in the zone of its process. */
function isReadAsOtherInstant(text: string): boolean {
  const wholeMs = parseTime(text)?.wholeMs;
  if (wholeMs === undefined) return false;

  const withoutZone = new Date(wholeMs).toISOString().slice(0, -1);
  return Date.parse(withoutZone) !== wholeMs;
}

/** PostgreSQL parses each value as text, by the type of its column. */
export function textOf(value: SQLOutputValue): string | null {
  if (value === null || typeof value === 'string') return value;
  if (typeof value !== 'object') return Object.is(value, -0) ? '-0' : String(value);
  return `\\x${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('hex')}`;
}

/** Whether PostgreSQL has stored what it was sent, and has not rounded, cut, padded or reinterpreted it. */
export function isStoredExactly(sent: string | null, stored: string | null, type: string): boolean {
  if (sent === stored || sent === null || stored === null) return sent === stored;

  if (type === 'bool') return sent === (stored === 'true' ? '1' : '0');
  if (isTimestampType(type)) return instantOf(sent) === instantOf(stored);
  if (type === 'jsonb') return isDeepStrictEqual(JSON.parse(sent), JSON.parse(stored));
  if (!isNumberType(type)) return false;

  // The two sides may print one floating-point number with different digits.
  const isSameFloat = type === 'float8' && sent === String(Number(stored));
  return isSameFloat || decimalOf(sent) === decimalOf(stored);
}

/** Writes a number as its significant digits and an exponent, so that 1.50 and 15e-1 read alike. */
function decimalOf(text: string): string {
  const parts = /^(-?)(\d*)\.?(\d*)(?:e([+-]?\d+))?$/i.exec(text);
  if (parts === null) return text;

  const [, sign, whole = '', fraction = '', exponent = '0'] = parts;
  const digits = `${whole}${fraction}`.replace(/^0+/, '');
  if (digits === '') return '0';
  return `${sign}${digits.replace(/0+$/, '')}e${Number(exponent) + digits.length - fraction.length}`;
}

const timeParts = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?(?:\.(\d+))?)? ?(?:Z|([+-]\d\d):?(\d\d)?)?$/;

/** A time without a zone is in UTC, as SQLite writes it. `fraction` has the digits below a second. */
function parseTime(text: string): { wholeMs: number; fraction: string } | undefined {
  const parts = timeParts.exec(text);
  if (parts === null) return undefined;

  const [, day, time = '00:00', seconds = ':00', fraction = '', hours = '+00', minutes = '00'] = parts;
  const wholeMs = Date.parse(`${day}T${time}${seconds}${hours}:${minutes}`);
  return Number.isNaN(wholeMs) ? undefined : { wholeMs, fraction: fraction.replace(/0+$/, '') };
}

function instantOf(text: string): string {
  const time = parseTime(text);
  return time === undefined ? text : `${time.wholeMs}.${time.fraction}`;
}
