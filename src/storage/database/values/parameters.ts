import { isAnyArrayBuffer, isDate, isMap, isPromise, isSet } from 'node:util/types';
import { exactJsonTextOf, HoldfastError, temporalTypeOf } from '../../../foundation/std/index.ts';
import type { DatabaseEngine, SqlStatement } from '../engine.ts';
import { withoutTemporal } from './temporal.ts';

/** Returns the statement with its Temporal parameters as `withoutTemporal` converts them. */
export function withoutTemporalParameters(statement: SqlStatement): SqlStatement {
  const mayBeTemporal = (value: unknown): boolean =>
    Array.isArray(value) || temporalTypeOf(value) !== undefined;
  if (!statement.parameters.some(mayBeTemporal)) return statement;

  const convert = (value: unknown, index: number): unknown =>
    withoutTemporal(value, () => `Parameter ${index + 1}`);
  return { ...statement, parameters: statement.parameters.map(convert) };
}

/** Returns the statement with the values that the driver binds. Throws for a value that would be changed. */
export function bindParameters(
  { sql, parameters }: SqlStatement,
  system: DatabaseEngine['system'],
  bindsFloats: boolean,
): SqlStatement {
  const bind = (value: unknown, index: number): unknown => {
    if (bindsFloats && Number.isSafeInteger(value)) return value;
    // The platform's own tables hold error messages, which are stored even if cut inside a surrogate pair.
    const isExempt = typeof value === 'string' && !value.isWellFormed() && sql.includes('holdfast_');
    const problem = isExempt ? undefined : problemOf(value, system);
    if (problem === undefined) return system === 'sqlite' ? forSqlite(value) : forPostgres(value);
    const text = `Parameter ${index + 1} cannot be stored: it is ${problem}.`;
    // Malformed text is the client's error. Any other invalid value is a bug in the program.
    throw typeof value === 'string' ? new HoldfastError('invalid_argument', text) : new TypeError(text);
  };
  return { sql, parameters: parameters.map(bind) };
}

function problemOf(value: unknown, system: DatabaseEngine['system']): string | undefined {
  if (typeof value === 'string' && system === 'postgresql' && value.includes('\0')) return 'text with NUL';
  if (typeof value === 'string') return value.isWellFormed() ? undefined : 'text with a lone surrogate';
  if (typeof value === 'function' || typeof value === 'symbol') return `a ${typeof value}`;
  if (typeof value === 'object' && value !== null) {
    if (isDate(value) && Number.isNaN(value.getTime())) return 'an invalid Date';
    const isOpaque = isMap(value) || isSet(value) || isAnyArrayBuffer(value) || isPromise(value);
    if (isOpaque) return `an instance of ${value.constructor.name}`;
  }
  if (system === 'postgresql') return undefined;
  if (value === undefined) return 'undefined; pass null';
  if (Number.isNaN(value)) return 'NaN, which SQLite would store as NULL';
  if (Array.isArray(value)) return 'an array; use a {json} column with values() or set()';
  const year = isDate(value) ? value.getUTCFullYear() : 1;
  return year < 1 || year > 9999 ? 'a Date outside the years 1 to 9999' : undefined;
}

/**
 * Converts a parameter for PostgreSQL. `pg` sends a Date as local time, which TIMESTAMP columns rely on, but
 * drops the seconds of the UTC offset. Most zones had such offsets before they adopted standard time, so
 * dates from then would shift.
 */
function forPostgres(value: unknown): unknown {
  if (!isDate(value) || value.getSeconds() === value.getUTCSeconds()) return value;
  const local = new Date(value);
  local.setUTCFullYear(value.getFullYear(), value.getMonth(), value.getDate());
  local.setUTCHours(value.getHours(), value.getMinutes(), value.getSeconds());
  if (local.getUTCFullYear() < 1) return value.getUTCFullYear() < 1 ? value : value.toISOString();
  const offsetMs = local.getTime() - value.getTime();
  const offset = new Date(Math.abs(offsetMs)).toISOString().slice(11, 19);
  return `${local.toISOString().slice(0, -1)}${offsetMs < 0 ? '-' : '+'}${offset}`;
}

function forSqlite(value: unknown): unknown {
  // `node:sqlite` binds every number as a float: 5 would be stored as the text '5.0', and 5 / 2 would be 2.5.
  if (typeof value === 'boolean' || Number.isSafeInteger(value)) return BigInt(value as number);
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  // `node:sqlite` would also take a leading object for named parameters, and shift the other values.
  return isDate(value) ? value.toISOString() : JSON.stringify(value);
}

/** Serializes the value of a `{json}` column. Throws if it would not be read back as it is. */
export function serializeJsonColumn(value: unknown, column: string): string {
  const errorOf = (part: string): Error =>
    new TypeError(
      `${column} cannot store ${part}: ` +
        'use plain objects, arrays, finite numbers, booleans, null and well-formed text without NUL.',
    );
  return exactJsonTextOf(value, errorOf, isJsonbText);
}

const isJsonbText = (text: string): boolean => text.isWellFormed() && !text.includes('\0');
