import { describe, expect, it } from 'vitest';
import { ByteReader, MalformedBytes } from '../../foundation/std/index.ts';
import { forEachSeed } from '../../foundation/std/testing/index.ts';
import type { LogEntry } from './core/raft/entry.ts';
import { limits } from './limits.ts';
import { randomRaftEntry, votersWithIds } from './testing/entries.ts';
import {
  commandRaftEntry,
  membershipRaftEntry,
  noOpRaftEntry,
  readRaftEntries,
  readRaftEntry,
  wireVersion,
} from './wire.ts';

/**
 * Golden encodings that existing disks and other versions rely on. A change makes journals unreadable and
 * peers incompatible, so it needs a new version and a reader for the old one.
 */
const golden: readonly (readonly [string, LogEntry, string])[] = [
  ['an empty entry', noOpRaftEntry(300), '01ac02'],
  ['a command', commandRaftEntry(1, Buffer.from('abc'), ''), '02010003616263'],
  ['a command with a request', commandRaftEntry(1, Buffer.from('abc'), 'q1'), '020102713103616263'],
  [
    'members',
    membershipRaftEntry(2, [...votersWithIds(1), { id: 300, address: 'a:1', isVoter: false }]),
    '030202' + '0102723101' + 'ac0203613a3100',
  ],
];

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const reader = (text: string): ByteReader => new ByteReader(Buffer.from(text, 'hex'));

describe('the entry format', () => {
  it('the entry format is version 1', () => expect(wireVersion).toBe(1));

  it.each(golden)('matches the golden encoding: %s', (_, entry, bytes) => {
    expect(hex(entry.encoded)).toBe(bytes);
    expect(readRaftEntry(reader(bytes))).toEqual(entry);
  });

  it('round-trips a sequence of random entries', () => {
    forEachSeed(300, (prng) => {
      const entries = Array.from({ length: prng.below(5) }, () => randomRaftEntry(prng));
      const bytes = Buffer.concat(entries.map(({ encoded }) => encoded));
      expect(readRaftEntries(new ByteReader(bytes))).toEqual(entries);
    });
  });

  it('copies the bytes of a command when the entry is created', () => {
    const command = Buffer.from('before');
    const entry = commandRaftEntry(1, command, '');
    command.fill(0);
    expect(Buffer.from(entry.encoded).subarray(-6).toString()).toBe('before');
  });

  it.each([
    ['an unknown kind', '0401'],
    ['a command longer than the rest', '0201000461'],
    ['too many members', '030110'.padEnd(200, '0')],
    ['a truncated body', '01'],
  ])('rejects an entry with %s', (_, bytes) => {
    expect(() => readRaftEntry(reader(bytes))).toThrow(MalformedBytes);
  });

  it('round-trips the maximum number of members', () => {
    const ids = Array.from({ length: limits.membersMax }, (_, index) => index + 1);
    const entry = membershipRaftEntry(1, votersWithIds(...ids));
    expect(readRaftEntry(new ByteReader(entry.encoded))).toEqual(entry);
  });
});
