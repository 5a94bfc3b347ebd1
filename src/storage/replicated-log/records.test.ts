import { describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../foundation/std/index.ts';
import { forEachSeed } from '../../foundation/std/testing/index.ts';
import {
  decodeRaftJournalRecord,
  decodeRaftSnapshotChunk,
  encodeRaftJournalRecord,
  encodeRaftSnapshotChunk,
  type RaftJournalRecord,
  type SnapshotChunk,
} from './records.ts';
import { parseRaftLogShorthand, votersWithIds } from './testing/entries.ts';
import { randomRaftJournalRecord, randomRaftSnapshotChunk } from './testing/records.ts';

const marks = new Map([[2, 300]]);

/** Golden encodings of journal records, which must stay readable forever. */
const records: readonly (readonly [RaftJournalRecord, string])[] = [
  [{ kind: 'owner', id: 3 }, '010103'],
  [{ kind: 'ballot', ballot: { term: 300, vote: undefined } }, '02ac0200'],
  [{ kind: 'ballot', ballot: { term: 1, vote: 'nobody' } }, '020101'],
  [{ kind: 'ballot', ballot: { term: 1, vote: 3 } }, '020105'],
  [
    { kind: 'entries', first: 300, entries: parseRaftLogShorthand('4 4x') },
    '03ac02' + '0104' + '0204000178',
  ],
  [{ kind: 'marks', marks }, '040102ac02'],
];

const chunks: readonly (readonly [SnapshotChunk, string])[] = [
  [
    {
      kind: 'head',
      head: {
        ...{ id: 3, ballot: { term: 4, vote: 1 }, mark: 9, marks },
        ...{ base: { term: 2, index: 300 }, seats: votersWithIds(1) },
      },
    },
    '01' + '0103' + '0403' + '09' + '0102ac02' + '02ac02' + '010102723101',
  ],
  [{ kind: 'state', bytes: Buffer.from('abc') }, '02616263'],
  [{ kind: 'requests', bytes: Buffer.from('abc') }, '03616263'],
  [{ kind: 'entries', entries: parseRaftLogShorthand('4') }, '040104'],
];

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

describe('the record format', () => {
  it.each(records)('matches the golden encoding: %j', (record, bytes) => {
    expect(hex(encodeRaftJournalRecord(record))).toBe(bytes);
    expect(decodeRaftJournalRecord(Buffer.from(bytes, 'hex'))).toEqual(record);
  });

  it('round-trips random records', () => {
    forEachSeed(300, (prng) => {
      const record = randomRaftJournalRecord(prng);
      expect(decodeRaftJournalRecord(encodeRaftJournalRecord(record))).toEqual(record);
    });
  });

  it.each([
    ['of an unknown kind', '05'],
    ['of another version', '010203'],
    ['with trailing bytes', '01010300'],
  ])('rejects a record %s', (_, bytes) => {
    expect(() => decodeRaftJournalRecord(Buffer.from(bytes, 'hex'))).toThrow(MalformedBytes);
  });
});

describe('the snapshot format', () => {
  it.each(chunks)('matches the golden encoding: %j', (chunk, bytes) => {
    expect(hex(encodeRaftSnapshotChunk(chunk))).toBe(bytes);
    expect(decodeRaftSnapshotChunk(Buffer.from(bytes, 'hex'))).toEqual(chunk);
  });

  it('round-trips random chunks', () => {
    forEachSeed(300, (prng) => {
      const chunk = randomRaftSnapshotChunk(prng);
      expect(decodeRaftSnapshotChunk(encodeRaftSnapshotChunk(chunk))).toEqual(chunk);
    });
  });

  it.each([
    ['of an unknown kind', '05'],
    ['with a head of another version', '0102'],
  ])('rejects a chunk %s', (_, bytes) => {
    expect(() => decodeRaftSnapshotChunk(Buffer.from(bytes, 'hex'))).toThrow(MalformedBytes);
  });
});
