import type { AnyValue, KeyValue, Resource } from '../gen/otlp_pb.js';
import { limits } from '../limits.ts';
import type { TelemetrySource } from '../records.ts';
import type { DecodedSizeBudget } from './budget.ts';

/** An attribute value in its JSON form. */
export type JsonAttribute = string | number | boolean | null | readonly JsonAttribute[] | JsonAttributes;
export type JsonAttributes = { [name: string]: JsonAttribute };

export function toJsonAttribute(any: AnyValue | undefined): JsonAttribute {
  const value = any?.value;
  switch (value?.case) {
    case 'stringValue':
    case 'boolValue':
      return value.value;
    case 'intValue': {
      const number = Number(value.value);
      return Number.isSafeInteger(number) ? number : String(value.value);
    }
    case 'doubleValue':
      return Number.isFinite(value.value) ? value.value : String(value.value);
    case 'arrayValue':
      return value.value.values.map(toJsonAttribute);
    case 'kvlistValue':
      return toJsonAttributes(value.value.values);
    case 'bytesValue':
      return Buffer.from(value.value).toString('base64');
    default:
      return null;
  }
}

export function toJsonAttributes(attributes: readonly KeyValue[]): JsonAttributes {
  // The object has no prototype, so that `__proto__` is treated as an ordinary attribute name.
  const fields: JsonAttributes = Object.create(null);
  for (const { key, value } of attributes) fields[key] = toJsonAttribute(value);
  return fields;
}

export function attributeTextOf(value: JsonAttribute): string {
  return typeof value === 'string' ? value : boundedJson(value);
}

/** A placeholder for a text that is too long. Any record that contains it is refused as too large. */
const oversized = ' '.repeat(limits.recordCharsMax + 1);

/** Returns JSON, or `oversized`. Checks first, because escaping can make a text six times as long. */
export function boundedJson(value: JsonAttribute): string {
  return charsOf(value) > limits.recordCharsMax ? oversized : JSON.stringify(value);
}

function charsOf(value: JsonAttribute): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 1;
  let chars = 2;
  if (Array.isArray(value)) for (const each of value) chars += charsOf(each);
  else
    for (const name in value)
      chars += name.length + charsOf((value as JsonAttributes)[name] as JsonAttribute);
  return chars;
}

/** The same text for the same fields, whatever order they came in. */
export function sortedKeysJson(fields: JsonAttributes): string {
  return boundedJson(Object.fromEntries(Object.entries(fields).toSorted(([a], [b]) => (a < b ? -1 : 1))));
}

const named = ['service.name', 'service.instance.id'];

export function telemetrySourceOf(
  resource: Resource | undefined,
  budget: DecodedSizeBudget,
): TelemetrySource {
  const fields = toJsonAttributes(resource?.attributes ?? []);
  const service = attributeTextOf(fields['service.name'] ?? 'unknown_service');
  const others = Object.entries(fields).filter(([name]) => !named.includes(name));
  const json = sortedKeysJson(Object.fromEntries(others));
  budget.addChars(json.length);
  return {
    service: service.slice(0, limits.nameCharsMax),
    instance: attributeTextOf(fields['service.instance.id'] ?? service).slice(0, limits.nameCharsMax),
    resource: json,
  };
}

export function nanosecondsToMs(nanoseconds: bigint): number {
  return Number(nanoseconds / 1_000_000n);
}

/** Returns undefined for an invalid id: one of the wrong length, or all zeroes. */
export function validTraceOrSpanId<Id extends Uint8Array>(id: Id, length: number): Id | undefined {
  return id.length === length && id.some((byte) => byte !== 0) ? id : undefined;
}
