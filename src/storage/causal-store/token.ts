import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import type { RecordId } from './core/data/record.ts';
import { limits } from './limits.ts';
import { readRecordIds, writeRecordIds } from './wire.ts';

/**
 * A client carries a causal token from each response to its next request. It is a sparse version vector, as
 * opaque base64url text: a version byte, and then each shard group with its record ids (origin and sequence).
 */
const tokenVersion = 1;
const writer = new ByteWriter();

/** Encodes a token. A client that has seen nothing gets the empty string. */
export function encodeCausalToken(group: number, ids: readonly RecordId[]): string {
  if (ids.length === 0) return '';
  writer.u8(tokenVersion);
  writer.varint(1);
  writer.varint(group);
  writeRecordIds(writer, ids);
  return writer.takeText();
}

/**
 * Returns the ids of the records that this shard group must have applied for a token, or `unknown` if the
 * token is invalid or refers to other groups.
 */
export function decodeToken(text: string, group: number): readonly RecordId[] | 'unknown' {
  if (text === '') return noIds;
  if (text.length > limits.tokenCharactersMax || !/^[\w-]+$/.test(text)) return 'unknown';
  try {
    const reader = new ByteReader(Buffer.from(text, 'base64url'));
    if (reader.u8() !== tokenVersion || reader.varint() !== 1 || reader.varint() !== group)
      return 'unknown';
    const ids = readRecordIds(reader);
    reader.end();
    if (ids.length > limits.tokenEntriesMax || new Set(ids.map(({ origin }) => origin)).size < ids.length) {
      return 'unknown';
    }
    return ids;
  } catch (error) {
    if (error instanceof MalformedBytes) return 'unknown';
    throw error;
  }
}

const noIds: readonly RecordId[] = [];
