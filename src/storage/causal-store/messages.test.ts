import { describe, expect, it } from 'vitest';
import * as messages from './messages.ts';
import { parseRecordIdShorthand, parseVersionVector, testNodeIdFromHexDigit } from './testing/records.ts';

const joinAfterAddition = {
  node: testNodeIdFromHexDigit('c'),
  addedBy: { rank: 2, stamp: 300, origin: testNodeIdFromHexDigit('a'), sequence: 5 },
};

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

const greeting = {
  group: 0,
  address: 'r1:8090',
  node: testNodeIdFromHexDigit('1'),
  start: 2,
  origin: testNodeIdFromHexDigit('a'),
  applied: parseVersionVector('a5 b300'),
};
const setBy = { rank: 2, stamp: 300, origin: testNodeIdFromHexDigit('b'), sequence: 4 };
const setByHex = '0102ac02106262626262626262626262626262626204';
const verdict = { verdict: 'rejoin', presenceBy: setBy } as const;
const records = {
  epoch: 3,
  wantsAck: true,
  records: [Buffer.from('01', 'hex'), Buffer.from('0203', 'hex')],
};

/** Golden encodings that peers running other versions expect. */
const golden = [
  [
    'greeting',
    greeting,
    messages.encodeGreeting(greeting),
    messages.decodeGreeting,
    '01000772313a38303930111111111111111102aaaaaaaaaaaaaaaa02aaaaaaaaaaaaaaaa05bbbbbbbbbbbbbbbbac02',
  ],
  ['verdict', verdict, messages.encodeVerdict(verdict), messages.decodeVerdict, `0100${setByHex}0000`],
  [
    'pull',
    { epoch: 3, accepted: parseVersionVector('a5') },
    messages.encodePull({ epoch: 3, accepted: parseVersionVector('a5') }),
    messages.decodePull,
    '0301aaaaaaaaaaaaaaaa05',
  ],
  ['records', records, messages.encodeBatch(records), messages.decodeBatch, '03010101020203'],
  [
    'ack',
    parseRecordIdShorthand('a7'),
    messages.encodeAck(parseRecordIdShorthand('a7')),
    messages.decodeAck,
    'aaaaaaaaaaaaaaaa07',
  ],
  [
    'join',
    { node: testNodeIdFromHexDigit('c') },
    messages.encodeJoinRequest({ node: testNodeIdFromHexDigit('c') }),
    messages.decodeJoinRequest,
    '00cccccccccccccccc',
  ],
  [
    'join of a replica that was added again',
    joinAfterAddition,
    messages.encodeJoinRequest(joinAfterAddition),
    messages.decodeJoinRequest,
    '00cccccccccccccccc0102ac02106161616161616161616161616161616105',
  ],
  [
    'head of a snapshot',
    { epoch: 300, isWhole: true },
    messages.encodeSnapshotStreamHeader({ epoch: 300, isWhole: true }),
    messages.decodeSnapshotStreamHeader,
    'ac0201',
  ],
] as const;

describe('messages between replicas', () => {
  it('messages keep their numeric kinds', () => {
    expect(messages.replicaMessageKinds).toEqual({
      greet: 1,
      verdict: 2,
      pull: 3,
      records: 4,
      ack: 5,
      join: 6,
    });
    expect(messages.snapshotStreamKind).toBe(1);
  });

  it.each(golden)('messages match the golden encoding: %s', (_, message, bytes, decode, expected) => {
    expect(hex(bytes)).toBe(expected);
    expect(decode(bytes)).toEqual(message);
  });

  it('messages decode a greeting of another protocol version as foreign without reading its body', () => {
    const bytes = messages.encodeGreeting(greeting);
    bytes[0] = 2;
    expect(messages.decodeGreeting(bytes.subarray(0, 1))).toBeUndefined();
  });

  it.each([
    ['open', '00'],
    ['rejoin', '01'],
    ['fenced', '03'],
    ['foreign', '04'],
  ])('messages keep the number of the verdict %s', (word, number) => {
    const bytes = messages.encodeVerdict({ verdict: word });

    expect(hex(bytes)).toBe(`${number}00000000`);
    expect(messages.decodeVerdict(bytes)).toEqual({ verdict: word });
  });

  it('messages decode a verdict of 0.10.0, which fills unused fields', () => {
    expect(messages.decodeVerdict(Buffer.from(`0101${setByHex}${setByHex}00`, 'hex'))).toEqual(verdict);
  });

  it.each([
    ['a rank out of range', { ...setBy, rank: 3 }],
    ['a sequence out of range', { ...setBy, sequence: 2 ** 48 + 1 }],
    ['an invalid origin', { ...setBy, origin: 'b' }],
  ])('messages reject a verdict whose register version has %s', (_, presenceBy) => {
    const bytes = messages.encodeVerdict({ ...verdict, presenceBy });
    expect(() => messages.decodeVerdict(bytes)).toThrow('set by an invalid node');
  });
});
