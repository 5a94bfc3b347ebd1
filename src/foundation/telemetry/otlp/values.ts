import { limits } from '../limits.ts';
import type { Attributes } from '../metrics/metric.ts';

/**
 * The JSON form of OTLP (https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding): names in
 * lowerCamelCase, 64-bit numbers as strings, ids as hex digits. The JSON is concatenated here because
 * `JSON.stringify` takes ten times as long for ids that are slices of longer strings.
 */
export function attributesJson(attributes: Attributes): string {
  let text = '';
  for (const name in attributes) text += attributeJson(name, attributes[name] as string);
  return `[${text.slice(1)}]`;
}

/** Serialises one attribute with a leading comma. It uses few concatenations, which dominate the cost. */
export function attributeJson(name: string, value: string | number | boolean): string {
  const start = startOf(name);
  if (typeof value === 'string') return `${start}stringValue":${quoteJson(value)}}}`;
  if (typeof value === 'boolean') return `${start}boolValue":${value}}}`;
  return Number.isSafeInteger(value)
    ? `${start}intValue":"${value}"}}`
    : `${start}doubleValue":${JSON.stringify(value)}}}`;
}

/**
 * Quotes a text as JSON. A lone surrogate, as in a truncated emoji, is replaced: it is not valid UTF-8, and a
 * receiver would reject the whole request.
 */
export const quoteJson = (text: string): string => JSON.stringify(text.toWellFormed());

/**
 * Caches the JSON prefix for each attribute name, because a program has few names and every record uses them.
 */
const starts = new Map<string, string>();

function startOf(name: string): string {
  const known = starts.get(name);
  if (known !== undefined) return known;
  const text = `,{"key":${quoteJson(name)},"value":{"`;
  if (starts.size < limits.fieldNamesKnownMax) starts.set(name, text);
  return text;
}

/**
 * Converts fractional milliseconds to nanoseconds since the epoch. The result is a string, because a
 * JavaScript number lacks the precision.
 */
export function unixNano(ms: number): string {
  const whole = Math.floor(ms);
  return `${whole}${String(Math.floor((ms - whole) * 1e6)).padStart(6, '0')}`;
}
