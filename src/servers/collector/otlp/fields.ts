import { fromBinary } from '@bufbuild/protobuf';
import { hash32 } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { Reader } from './reader.ts';
import { AnyValueSchema } from './schema.ts';
import { boundedJson, type Plain, plainOf, textOf } from './values.ts';

/** What a field of a log record is stored as. */
export interface Field {
  /** `"name":value`, a part of an object in JSON. */
  readonly json: string;
  /** What a search finds it by. */
  readonly words: string;
}

export function fieldOf(name: string, value: Plain): Field {
  // A longer text makes its record too large, so nothing will search for it.
  const text = textOf(value).slice(0, limits.recordCharsMax);
  return {
    json: `${boundedJson(name)}:${boundedJson(value)}`,
    words: `${fieldWord(name, text)} ${text}`,
  };
}

/** Most attributes recur across records, so they are cached by their bytes. */
const known = new Map<string, Field>();

/** A KeyValue. */
export function readField(reader: Reader): Field {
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

function readNewField(reader: Reader, end: number): Field {
  let name = '';
  let value: Plain = null;
  while (reader.pos < end) {
    const [field, wireType] = reader.tag();
    if (field === 1) name = reader.text();
    else if (field === 2) value = readValue(reader);
    else reader.skip(wireType, field);
  }
  reader.leave(end);
  return fieldOf(name, value);
}

/** An AnyValue. */
export function readValue(reader: Reader): Plain {
  const end = reader.enter();
  const start = reader.pos;
  if (start === end) return null;
  const [field] = reader.tag();
  const text = field === 1 ? reader.text() : '';
  if (field === 1 && reader.pos === end) return text;
  // Everything but a text.
  reader.pos = start;
  return plainOf(fromBinary(AnyValueSchema, reader.part(end), { readUnknownFields: false }));
}

const hashes = Buffer.alloc(8);

/**
 * One word that stands for a field with its value, so that looking for `http.route` = `/orders` is looking
 * for a word, and finds no `/orders/:id`. 64 bits: two fields with the same word are not to be expected.
 */
export function fieldWord(name: string, text: string): string {
  const field = `${name}\0${text}`;
  hashes.writeUInt32LE(hash32(field), 0);
  hashes.writeUInt32LE(hash32(field, 1), 4);
  return `f${hashes.toString('hex')}`;
}
