import { describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../foundation/std/index.ts';
import { forEachSeed, randomNumber } from '../../foundation/std/testing/index.ts';
import {
  decodeRaftMessage,
  encodeRaftMessage,
  type RaftMessage,
  raftMessageKinds,
  snapshotStreamKind,
} from './messages.ts';
import { parseRaftLogShorthand, votersWithIds } from './testing/entries.ts';
import { randomRaftMessage } from './testing/messages.ts';

const last = { term: 2, index: 300 };

/**
 * Golden encodings that peers running other versions expect. Each follows a header with the sender id 3 and a
 * count of 5 durable votes and entries.
 */
const golden: readonly (readonly [RaftMessage, string])[] = [
  [{ kind: 'request-vote', term: 4, last, isPreVote: true, isHandover: false }, '04' + '02ac02' + '01'],
  [{ kind: 'request-vote', term: 4, last, isPreVote: false, isHandover: true }, '04' + '02ac02' + '02'],
  [{ kind: 'vote', term: 4, isPreVote: true, isGranted: false }, '0401'],
  [{ kind: 'vote', term: 4, isPreVote: false, isGranted: true }, '0402'],
  [
    { kind: 'append', term: 4, previous: last, commit: 7, entries: parseRaftLogShorthand('4 4x') },
    '04' + '02ac02' + '07' + '0104' + '0204000178',
  ],
  [{ kind: 'appended', term: 4, match: 300 }, '04ac02'],
  [{ kind: 'rejected', term: 4, index: 9, hint: last }, '04' + '09' + '02ac02'],
  [{ kind: 'heartbeat', term: 4, commit: 300, round: 6 }, '04ac0206'],
  [{ kind: 'heard', term: 4, round: 6 }, '0406'],
  [{ kind: 'timeout-now', term: 4 }, '04'],
  [{ kind: 'recall' }, ''],
  [
    { kind: 'recalled', term: 4, last, isBlank: true, mark: 8, seats: votersWithIds(1) },
    '04' + '02ac02' + '01' + '08' + '01' + '0102723101',
  ],
];

const sender = { id: 3, mark: 5 };

describe('messages between replicas', () => {
  it('messages keep their numeric kinds', () => {
    expect(raftMessageKinds).toEqual({
      ...{ 'request-vote': 1, vote: 2, append: 3, appended: 4, rejected: 5, heartbeat: 6, heard: 7 },
      ...{ 'timeout-now': 8, recall: 9, recalled: 10 },
    });
    expect(snapshotStreamKind).toBe(1);
  });

  it.each(golden)('messages match the golden encoding: %j', (message, bytes) => {
    const payload = encodeRaftMessage(message, sender);
    expect(Buffer.from(payload).toString('hex')).toBe(`0305${bytes}`);
    expect(decodeRaftMessage(raftMessageKinds[message.kind], payload)).toEqual({ sender, message });
  });

  it('messages round-trip with random contents', () => {
    forEachSeed(500, (prng) => {
      const message = randomRaftMessage(prng);
      const from = { id: randomNumber(prng), mark: randomNumber(prng) };
      const payload = encodeRaftMessage(message, from);
      expect(decodeRaftMessage(raftMessageKinds[message.kind], payload)).toEqual({ sender: from, message });
    });
  });

  it.each([
    ['an unknown kind', 99, '030504'],
    ['trailing bytes', raftMessageKinds['timeout-now'], '03050400'],
    ['half an entry', raftMessageKinds.append, '0305040201070104' + '02'],
  ])('messages are refused with %s', (_, kind, bytes) => {
    expect(() => decodeRaftMessage(kind, Buffer.from(bytes, 'hex'))).toThrow(MalformedBytes);
  });
});
