import { fromBinary } from '@bufbuild/protobuf';
import { hash32 } from '../../../foundation/std/index.ts';
import { AnyValueSchema } from '../gen/otlp_pb.js';
import { limits } from '../limits.ts';
import type { ProtobufReader } from './reader.ts';
import { attributeTextOf, boundedJson, type JsonAttribute, toJsonAttribute } from './values.ts';

/** The stored form of a log attribute. */
export interface StoredLogAttribute {
  /** The attribute as a JSON object member: `"name":value`. */
  readonly json: string;
  /** The attribute's search terms. */
  readonly words: string;
}

export function toStoredLogAttribute(name: string, value: JsonAttribute): StoredLogAttribute {
  // The text is truncated, because a longer one makes its record too large to be stored anyway.
  const text = attributeTextOf(value).slice(0, limits.recordCharsMax);
  return {
    json: `${boundedJson(name)}:${boundedJson(value)}`,
    words: `${attributeSearchTerm(name, text)} ${text}`,
  };
}

/** Most attributes recur across records, so they are cached by their bytes. */
const known = new Map<string, StoredLogAttribute>();

/** Reads an OTLP KeyValue. */
export function readOtlpAttribute(reader: ProtobufReader): StoredLogAttribute {
  const end = reader.enter();
  if (end - reader.pos > limits.knownFieldBytesMax) return readNewField(reader, end);
  const start = reader.pos;
  const bytes = reader.until(end, 'latin1');
  const found = known.get(bytes);
  if (found !== undefined) return found;
  reader.pos = start;
  const field = readNewField(reader, end);
  if (known.size === limits.knownFieldsMax) known.clear();
  known.set(bytes, field);
  return field;
}

function readNewField(reader: ProtobufReader, end: number): StoredLogAttribute {
  let name = '';
  let value: JsonAttribute = null;
  while (reader.pos < end) {
    const [field, wireType] = reader.tag();
    if (field === 1) name = reader.text();
    else if (field === 2) value = readOtlpAttributeValue(reader);
    else reader.skip(wireType, field);
  }
  reader.leave(end);
  return toStoredLogAttribute(name, value);
}

/** Reads an OTLP AnyValue. */
export function readOtlpAttributeValue(reader: ProtobufReader): JsonAttribute {
  const end = reader.enter();
  const start = reader.pos;
  if (start === end) return null;
  const [field] = reader.tag();
  const text = field === 1 ? reader.text() : '';
  if (field === 1 && reader.pos === end) return text;
  // Every type other than a string is decoded here.
  reader.pos = start;
  return toJsonAttribute(fromBinary(AnyValueSchema, reader.part(end), { readUnknownFields: false }));
}

const hashes = Buffer.alloc(8);

/**
 * Hashes an attribute's name and value into one search term, so that `http.route` = `/orders` is an exact
 * match and does not find `/orders/:id`. With 64 bits, collisions are negligible.
 */
export function attributeSearchTerm(name: string, text: string): string {
  const field = `${name}\0${text}`;
  hashes.writeUInt32LE(hash32(field), 0);
  hashes.writeUInt32LE(hash32(field, 1), 4);
  return `f${hashes.toString('hex')}`;
}
