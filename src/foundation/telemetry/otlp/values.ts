import { limits } from '../limits.ts';
import type { Attributes } from '../metrics/metric.ts';

/**
 * The JSON form of OTLP (https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding): names in
 * lowerCamelCase, 64-bit numbers as text, ids as hex digits. Texts are put together here rather than by
 * `JSON.stringify`, which takes ten times as long for ids that are cut from longer texts.
 */
export function attributesText(attributes: Attributes): string {
  let text = '';
  for (const name in attributes) text += attributeText(name, attributes[name] as string);
  return `[${text.slice(1)}]`;
}

/** With a comma before it. Of few pieces: each costs more than the letters in it. */
export function attributeText(name: string, value: string | number | boolean): string {
  const start = startOf(name);
  if (typeof value === 'string') return `${start}stringValue":${quoted(value)}}}`;
  if (typeof value === 'boolean') return `${start}boolValue":${value}}}`;
  return Number.isSafeInteger(value)
    ? `${start}intValue":"${value}"}}`
    : `${start}doubleValue":${JSON.stringify(value)}}}`;
}

/**
 * As JSON. Half of a surrogate pair, as an emoji cut in two leaves it, is no text in UTF-8: a receiver would
 * refuse the whole request for it.
 */
export const quoted = (text: string): string => JSON.stringify(text.toWellFormed());

/** Cached, because a program has few names and every record uses them. */
const starts = new Map<string, string>();

function startOf(name: string): string {
  const known = starts.get(name);
  if (known !== undefined) return known;
  const text = `,{"key":${quoted(name)},"value":{"`;
  if (starts.size < limits.fieldNamesKnownMax) starts.set(name, text);
  return text;
}

/** Nanoseconds since the epoch, from milliseconds with fractions: more digits than a number has. */
export function unixNano(ms: number): string {
  const whole = Math.floor(ms);
  return `${whole}${String(Math.floor((ms - whole) * 1e6)).padStart(6, '0')}`;
}
