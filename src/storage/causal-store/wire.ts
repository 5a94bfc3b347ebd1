import { ByteReader, ByteWriter, MalformedBytes, readAddress } from '../../foundation/std/index.ts';
import type { EncodedRecord, RecordId, StoreRecord, Write, WriteVersion } from './core/data/record.ts';
import type { VersionVector } from './core/data/vector.ts';
import { limits } from './limits.ts';

/**
 * The form of records on the network and in the journal. A record is
 * `kind group origin sequence stamp dependencies body`; numbers are LEB128, texts UTF-8 with their length,
 * origins and nodes 8 bytes. Version 1; a change needs a new version and a way to read the old.
 */
export const wireVersion = 1;

const kinds = {
  put: 1,
  delete: 2,
  claim: 3,
  opening: 4,
  member: 5,
  putAgain: 6,
  deleteAgain: 7,
  echo: 8,
} as const;

const kept = new ByteWriter(64 * 1024);

/** Encodes a record. By default it uses the shared buffer for long-lived records. */
export function encodeCausalRecord(record: StoreRecord, writer: ByteWriter = kept): Uint8Array {
  writer.u8(kindOf(record));
  writer.varint(record.group);
  writeRecordId(writer, record);
  writer.varint(record.stamp);
  writeRecordIds(writer, record.dependencies);
  writeBody(writer, record);
  return writer.take();
}

function kindOf(record: StoreRecord): number {
  if (record.kind === 'claim') return record.isEcho ? kinds.echo : kinds.claim;
  if (record.kind !== 'write') return kinds[record.kind];
  if (record.first === undefined) return record.value === undefined ? kinds.delete : kinds.put;
  return record.value === undefined ? kinds.deleteAgain : kinds.putAgain;
}

function writeBody(writer: ByteWriter, record: StoreRecord): void {
  if (record.kind === 'write') {
    if (record.first !== undefined) serializeWriteVersion(writer, record.first);
    writer.text(record.key);
    if (record.value !== undefined) writer.text(record.value);
  } else if (record.kind === 'opening') {
    writer.id(record.node);
    writer.varint(record.start);
    writer.text(record.address);
    writer.u8(record.leaves === undefined ? 0 : 1);
    if (record.leaves !== undefined) writer.text(record.leaves);
    writer.varint(record.abandons.length);
    for (const origin of record.abandons) writer.id(origin);
    writeRecordIds(writer, record.vouches);
    writer.varint(record.handsIn);
  } else if (record.kind === 'member') {
    writer.text(record.address);
    const { present, who, rebinds } = record;
    writer.u8((present ? 1 : 0) | (who === undefined ? 0 : 2) | (rebinds ? 4 : 0));
    if (record.who !== undefined) writer.id(record.who);
  }
}

/** Throws `MalformedBytes`. */
export function decodeCausalRecord(bytes: Uint8Array): EncodedRecord {
  if (bytes.byteLength > limits.recordBytesMax)
    throw new MalformedBytes('A record is longer than any can be.');
  const reader = new ByteReader(bytes);
  const record = readRecord(reader);
  reader.end();
  if (record.kind === 'opening' && record.sequence + record.handsIn > limits.sequenceMax) {
    throw new MalformedBytes('An opening hands in more than a stream can hold.');
  }
  if (record.kind === 'write' && isTooLarge(record)) {
    throw new MalformedBytes('A key or a value is longer than any can be.');
  }
  return { record, bytes };
}

function isTooLarge({ key, value = '' }: Write): boolean {
  return key.length > limits.keyCharactersMax || value.length > limits.valueCharactersMax;
}

function readRecord(reader: ByteReader): StoreRecord {
  const kind = reader.u8();
  const group = reader.varint();
  const { origin, sequence } = readRecordId(reader);
  const stamp = reader.varint();
  const dependencies = readRecordIds(reader);

  // Fast path: nearly all records are puts or deletes, so they are built in a single step.
  if (kind === kinds.put || kind === kinds.delete) {
    const key = reader.text();
    const value = kind === kinds.put ? reader.text() : undefined;
    return { kind: 'write', group, origin, sequence, stamp, dependencies, first: undefined, key, value };
  }

  const head = { group, origin, sequence, stamp, dependencies };
  switch (kind) {
    case kinds.putAgain: {
      const first = readFirst(reader, stamp);
      return { ...head, kind: 'write', first, key: reader.text(), value: reader.text() };
    }
    case kinds.deleteAgain: {
      const first = readFirst(reader, stamp);
      return { ...head, kind: 'write', first, key: reader.text(), value: undefined };
    }
    case kinds.claim:
    case kinds.echo:
      return { ...head, kind: 'claim', isEcho: kind === kinds.echo };
    case kinds.opening:
      return {
        ...head,
        kind: 'opening',
        node: reader.id(),
        start: reader.varint(),
        address: readMemberAddress(reader),
        leaves: reader.u8() === 1 ? readMemberAddress(reader) : undefined,
        abandons: Array.from({ length: reader.count(8) }, () => reader.id()),
        vouches: readRecordIds(reader),
        handsIn: readSequenceNumber(reader),
      };
    case kinds.member: {
      const address = readMemberAddress(reader);
      const flags = reader.u8();
      if (flags > 7) throw new MalformedBytes('A member change has unknown flags.');
      const who = (flags & 2) === 0 ? undefined : reader.id();
      const present = (flags & 1) === 1;
      const rebinds = (flags & 4) === 4;
      if (rebinds && !(present && who !== undefined)) {
        throw new MalformedBytes('Who speaks for a member changes to no node.');
      }
      return { ...head, kind: 'member', address, present, who, rebinds };
    }
    default:
      throw new MalformedBytes(`A record of kind ${kind} is unknown.`);
  }
}

/** A resubmitted write also carries its original, earlier version. */
function readFirst(reader: ByteReader, stamp: number): WriteVersion {
  const first = deserializeWriteVersion(reader);
  if (first.stamp > stamp) throw new MalformedBytes('A write is handed in before it was written.');
  return first;
}

export function writeRecordId(to: ByteWriter, { origin, sequence }: RecordId): void {
  to.id(origin);
  to.varint(sequence);
}

/** Validates the address, because an invalid one could never be dialled. */
export function readMemberAddress(reader: ByteReader): string {
  const address = reader.text();
  if (readAddress(address) !== undefined) return address;
  throw new MalformedBytes('A member has no address.');
}

/**
 * The limit on sequences is higher than any real stream reaches, and leaves headroom for further increments.
 */
export function readSequenceNumber(reader: ByteReader): number {
  const sequence = reader.varint();
  if (sequence > limits.sequenceMax) throw new MalformedBytes('A sequence is higher than any can be.');
  return sequence;
}

export function readRecordId(reader: ByteReader): RecordId {
  const origin = reader.id();
  const sequence = readSequenceNumber(reader);
  if (sequence === 0) throw new MalformedBytes('A dot has a sequence from 1.');
  return { origin, sequence };
}

const noIds: readonly RecordId[] = [];

export function writeRecordIds(to: ByteWriter, ids: readonly RecordId[]): void {
  to.varint(ids.length);
  for (const id of ids) writeRecordId(to, id);
}

export function readRecordIds(reader: ByteReader): readonly RecordId[] {
  const count = reader.count(9);
  if (count === 0) return noIds;
  const ids: RecordId[] = [];
  for (let index = 0; index < count; index++) ids.push(readRecordId(reader));
  return ids;
}

export function serializeWriteVersion(to: ByteWriter, version: WriteVersion): void {
  to.varint(version.stamp);
  writeRecordId(to, version);
}

export function deserializeWriteVersion(reader: ByteReader): WriteVersion {
  const stamp = reader.varint();
  return { stamp, ...readRecordId(reader) };
}

export function writeVersionVector(to: ByteWriter, vector: VersionVector): void {
  to.varint(vector.size);
  for (const [origin, sequence] of vector) {
    to.id(origin);
    to.varint(sequence);
  }
}

export function readVersionVector(reader: ByteReader): Map<string, number> {
  const vector = new Map<string, number>();
  const count = reader.count(9);
  if (count > limits.originsMax) throw new MalformedBytes('A vector is longer than any can be.');
  for (let index = 0; index < count; index++) vector.set(reader.id(), readSequenceNumber(reader));
  return vector;
}
