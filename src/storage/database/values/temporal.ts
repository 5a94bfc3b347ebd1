import { type TemporalValue, temporalTypeOf } from '../../../foundation/std/index.ts';

/** Neither is one time and nothing else, so the program must say what it means. */
const adviceByRefusedType: Readonly<Record<string, string>> = {
  ZonedDateTime: 'pass toInstant() for its time, or toString() for its text',
  PlainDateTime: 'pass toZonedDateTime(zone).toInstant() for a time, or toString() for its text',
};

/**
 * Returns an Instant as a Date, and another Temporal value as its text, also within an array. Any other value
 * is returned as it is. `name` says in an error where the value stands.
 */
export function withoutTemporal(value: unknown, name: () => string): unknown {
  if (typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map((item) => withoutTemporal(item, name));

  const type = temporalTypeOf(value);
  if (type === undefined) return value;
  if (type === 'Instant') return new Date((value as { epochMilliseconds: number }).epochMilliseconds);

  const advice = adviceByRefusedType[type];
  if (advice === undefined) return (value as TemporalValue).toString();
  throw new TypeError(`${name()} cannot be stored: it is a Temporal.${type}; ${advice}.`);
}
