import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { WireType } from '@bufbuild/protobuf/wire';
import type { DecodedSizeBudget } from './budget.ts';
import type { ProtobufReader } from './reader.ts';

/**
 * Counts the values in a body without decoding it. Decoded objects take up to sixty times the memory of their
 * bytes, so a body with too many is rejected before any is allocated. Counting stops soon after `max`.
 */

/** The lists whose items are records, by their names in protobuf and in JSON. */
export const otlpRecordListFieldNames = new Set([
  'spans',
  'log_records',
  'logRecords',
  'data_points',
  'dataPoints',
]);

/**
 * Counts messages, and charges those that are records to `budget`. Scalars cost less because they are not
 * objects: eight scalar fields count as one message, as do eight bytes of a list of fixed-width numbers and
 * two bytes of a list of varints.
 */
export function countProtobufValues(
  reader: ProtobufReader,
  schema: DescMessage,
  max: number,
  budget: DecodedSizeBudget,
): number {
  // The stack of enclosing messages. Recursion is avoided, because the nesting depth is unbounded.
  const messages = [{ schema, end: reader.len }];
  let count = 0;
  for (let inner = messages.at(-1); inner !== undefined && count <= max; inner = messages.at(-1)) {
    if (reader.pos >= inner.end) {
      reader.leave(inner.end);
      messages.pop();
      continue;
    }
    const [number, wireType] = reader.tag();
    const field = inner.schema.fields.find((each) => each.number === number);
    if (field !== undefined) checkWireType(field, wireType);
    if (field?.message !== undefined) {
      // A span event or link counts extra, because it is copied into a second object and then into JSON.
      count += field.name === 'events' || field.name === 'links' ? 3 : 1;
      if (otlpRecordListFieldNames.has(field.name)) budget.addRecords(1);
      messages.push({ schema: field.message, end: reader.enter() });
    } else {
      const start = reader.pos;
      reader.skip(wireType, number);
      if (field?.fieldKind !== 'list') count += 1 / 8;
      else count += (reader.pos - start) / (wireTypeOf(field) === WireType.Varint ? 2 : 8);
    }
  }
  return count;
}

/**
 * Rejects a field with the wrong wire type. The protobuf decoder ignores wire types, so it could otherwise
 * decode messages that were not counted.
 */
function checkWireType(field: DescField, wireType: WireType): void {
  const isPacked = field.fieldKind === 'list' && wireType === WireType.LengthDelimited;
  if (isPacked || wireType === wireTypeOf(field)) return;
  throw new Error(`${field.name} has the wrong wire type ${wireType}`);
}

/** https://protobuf.dev/programming-guides/encoding/#structure */
function wireTypeOf({ message, scalar }: DescField): WireType {
  if (message !== undefined) return WireType.LengthDelimited;
  switch (scalar) {
    case ScalarType.STRING:
    case ScalarType.BYTES:
      return WireType.LengthDelimited;
    case ScalarType.DOUBLE:
    case ScalarType.FIXED64:
    case ScalarType.SFIXED64:
      return WireType.Bit64;
    case ScalarType.FLOAT:
    case ScalarType.FIXED32:
    case ScalarType.SFIXED32:
      return WireType.Bit32;
    default:
      return WireType.Varint;
  }
}

const [quote, backslash, colon, comma, bracket, brace] = Buffer.from('"\\:,[{');

/**
 * Counts JSON objects and arrays. A property name counts as a half and each further item as a quarter, but a
 * bare number or string in an array, such as a bucket count, counts as one.
 */
export function countJsonValues(body: Uint8Array, max: number): number {
  let count = 0;
  let isText = false;
  let isBare = false;
  for (let at = 0; at < body.length && count <= max; at++) {
    const byte = body[at];
    if (byte === quote) isText = !isText;
    else if (byte === backslash) at += 1;
    else if (isText) continue;
    else if (byte === bracket || byte === brace || byte === colon) {
      count += byte === colon ? 1 / 2 : 1;
      isBare = false;
    } else if (byte === comma) {
      count += isBare ? 1 : 1 / 4;
      isBare = true;
    }
  }
  return count;
}
