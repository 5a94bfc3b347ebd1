// Some builds of Node have no Temporal, and a program may bring a polyfill. So its values are known by their
// tag, and nothing here refers to the global.

/** A value of one of the Temporal types, such as `TemporalValue<'Instant'>`. */
export interface TemporalValue<Type extends string = string> {
  readonly [Symbol.toStringTag]: `Temporal.${Type}`;
  toString(): string;
}

const tagPrefix = 'Temporal.';

/** Returns a name such as `PlainDate`, or undefined if the value is not of a Temporal type. */
export function temporalTypeOf(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;

  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  return typeof tag === 'string' && tag.startsWith(tagPrefix) ? tag.slice(tagPrefix.length) : undefined;
}

/** Milliseconds, or a `Temporal.Duration` without months or years. A day is 24 hours, and a week 7 days. */
export type TimeSpan = number | TemporalValue<'Duration'>;

/** Milliseconds since the Unix epoch, a `Date` or a `Temporal.Instant`. */
export type PointInTime = number | Date | TemporalValue<'Instant'>;
