import { describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../foundation/std/index.ts';
import { forEachSeed } from '../../foundation/std/testing/index.ts';
import type { StoreRecord } from './core/data/record.ts';
import { decodeJournalNote, encodeJournalNote, type JournalNote } from './core/durable/notes.ts';
import { limits } from './limits.ts';
import {
  claimRecord,
  memberChangeRecord,
  openingRecord,
  parseRecordIdListShorthand,
  randomCausalRecord,
  testNodeIdFromHexDigit,
  testWriteRecord,
} from './testing/records.ts';
import { decodeCausalRecord, encodeCausalRecord, wireVersion } from './wire.ts';

/**
 * Golden encodings that existing disks and other versions rely on. A change makes journals unreadable and
 * peers incompatible, so it needs a new version and a reader for the old one.
 */
const first = { stamp: 7, origin: testNodeIdFromHexDigit('c'), sequence: 9 };
const golden: readonly (readonly [string, StoreRecord, string])[] = [
  [
    'put',
    testWriteRecord('a1', { key: 'k', value: '"v"', after: 'b300' }),
    '0100aaaaaaaaaaaaaaaa010101bbbbbbbbbbbbbbbbac02016b03227622',
  ],
  [
    'delete',
    testWriteRecord('a2', { value: undefined, stamp: 2 ** 50 }),
    '0200aaaaaaaaaaaaaaaa02808080808080800200016b',
  ],
  [
    'resubmitted put',
    testWriteRecord('a3', { value: '1', stamp: 9, first }),
    '0600aaaaaaaaaaaaaaaa03090007cccccccccccccccc09016b0131',
  ],
  [
    'resubmitted delete',
    testWriteRecord('a3', { value: undefined, stamp: 9, first }),
    '0700aaaaaaaaaaaaaaaa03090007cccccccccccccccc09016b',
  ],
  ['claim', claimRecord('a4', 'b1 c2'), '0300aaaaaaaaaaaaaaaa040402bbbbbbbbbbbbbbbb01cccccccccccccccc02'],
  ['echo', claimRecord('a5', 'b1', true), '0800aaaaaaaaaaaaaaaa050501bbbbbbbbbbbbbbbb01'],
  [
    'opening',
    openingRecord('a1', {
      ...{ node: testNodeIdFromHexDigit('d'), start: 3, leaves: 'o:1' },
      ...{ abandons: [testNodeIdFromHexDigit('e')], vouches: parseRecordIdListShorthand('b9'), handsIn: 2 },
    }),
    '0400aaaaaaaaaaaaaaaa010100dddddddddddddddd0303613a3101036f3a3101eeeeeeeeeeeeeeee' +
      '01bbbbbbbbbbbbbbbb0902',
  ],
  [
    'opening at an unchanged address',
    openingRecord('a1'),
    '0400aaaaaaaaaaaaaaaa010100aaaaaaaaaaaaaaaa0103613a3100000000',
  ],
  [
    'admission',
    memberChangeRecord('a6', { address: 'x:1', present: true, who: testNodeIdFromHexDigit('f') }),
    '0500aaaaaaaaaaaaaaaa06060003783a3103ffffffffffffffff',
  ],
  [
    'admission that replaces a member',
    memberChangeRecord('a6', {
      address: 'x:1',
      present: true,
      who: testNodeIdFromHexDigit('f'),
      rebinds: true,
    }),
    '0500aaaaaaaaaaaaaaaa06060003783a3107ffffffffffffffff',
  ],
  [
    'removal',
    memberChangeRecord('a7', { address: 'x:1', present: false }),
    '0500aaaaaaaaaaaaaaaa07070003783a3100',
  ],
];

const identity = {
  node: testNodeIdFromHexDigit('1'),
  start: 2,
  origin: testNodeIdFromHexDigit('a'),
  address: 'r1:8090',
};
const notes: readonly (readonly [JournalNote, string])[] = [
  [{ note: 'identity', ...identity }, '40111111111111111102aaaaaaaaaaaaaaaa0772313a38303930'],
  [{ note: 'initial-members', addresses: ['a:1', 'b:2'] }, '410203613a3103623a32'],
  [{ note: 'stage-begins' }, '42'],
  [{ note: 'stage', chunk: Buffer.from([1, 2, 3]) }, '43010203'],
  [{ note: 'add-partial' }, '44'],
  [
    { note: 'replacing-join', rejoins: { ...identity, stamp: 300, leaves: undefined } },
    '45111111111111111102aaaaaaaaaaaaaaaa0772313a38303930ac0200',
  ],
  [
    { note: 'replacing-join', rejoins: { ...identity, stamp: 300, leaves: 'o:1' } },
    '45111111111111111102aaaaaaaaaaaaaaaa0772313a38303930ac02036f3a31',
  ],
  [{ note: 'quarantine-kept', origin: testNodeIdFromHexDigit('a') }, '46aaaaaaaaaaaaaaaa'],
  [
    {
      note: 'merge',
      stable: new Map([[testNodeIdFromHexDigit('a'), 5]]),
      horizon: 300,
      mark: testNodeIdFromHexDigit('c'),
      keepsInitialMembers: true,
    },
    '4701aaaaaaaaaaaaaaaa05ac02cccccccccccccccc01',
  ],
];

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

describe('the record format', () => {
  it('the record format is version 1', () => expect(wireVersion).toBe(1));

  it.each(golden)('matches the golden encoding: %s', (_, record, bytes) => {
    expect(hex(encodeCausalRecord(record))).toBe(bytes);
    expect(decodeCausalRecord(Buffer.from(bytes, 'hex')).record).toEqual(record);
  });

  it('round-trips random records', () => {
    forEachSeed(500, (prng) => {
      const record = randomCausalRecord(prng);
      expect(decodeCausalRecord(encodeCausalRecord(record)).record).toEqual(record);
    });
  });

  it.each([
    ['an unknown kind', '3f00aaaaaaaaaaaaaaaa010000'],
    ['the sequence 0', '0300aaaaaaaaaaaaaaaa000000'],
    ['invalid flags', '0500aaaaaaaaaaaaaaaa01010003783a3108'],
    ['a rebinding without a node', '0500aaaaaaaaaaaaaaaa01010003783a3105'],
    [
      'more resubmitted writes than the sequence limit',
      hex(encodeCausalRecord(openingRecord('a1', { handsIn: limits.sequenceMax }))),
    ],
    [
      'too long a key',
      hex(encodeCausalRecord(testWriteRecord('a1', { key: 'k'.repeat(limits.keyCharactersMax + 1) }))),
    ],
    [
      'too long a value',
      hex(encodeCausalRecord(testWriteRecord('a1', { value: 'x'.repeat(limits.valueCharactersMax + 1) }))),
    ],
    [
      'a size above the limit',
      hex(
        encodeCausalRecord(
          claimRecord('a1', Array.from({ length: 420_000 }, (_, n) => `b${n + 1}`).join(' ')),
        ),
      ),
    ],
    ['trailing bytes', '0300aaaaaaaaaaaaaaaa01010000'],
  ])('rejects a record with %s', (_, bytes) => {
    expect(() => decodeCausalRecord(Buffer.from(bytes, 'hex'))).toThrow(MalformedBytes);
  });

  it.each(['a b:80', 'a\u202e:80', 'a:0', 'a', `${'a'.repeat(255)}:1`])('rejects address %j', (address) => {
    const bytes = encodeCausalRecord(memberChangeRecord('a1', { address, present: true }));
    expect(() => decodeCausalRecord(bytes)).toThrow(MalformedBytes);
  });
});

describe('the journal note format', () => {
  it.each(notes)('$note', (note, bytes) => {
    expect(hex(encodeJournalNote(note))).toBe(bytes);
    const read = decodeJournalNote(Buffer.from(bytes, 'hex'));
    expect(read).toEqual(note);
  });
});
