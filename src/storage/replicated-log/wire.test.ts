import { describe, expect, it } from 'vitest';
import { ByteReader, MalformedBytes } from '../../foundation/std/index.ts';
import { forSeeds } from '../../foundation/std/testing/index.ts';
import type { Entry } from './core/entry.ts';
import { limits } from './limits.ts';
import { randomEntry, seats } from './testing/entries.ts';
import { commandEntry, emptyEntry, membersEntry, readEntries, readEntry, wireVersion } from './wire.ts';

/**
 * The format as disks and processes of other versions know it. What changes it makes journals unreadable
 * and peers strangers: it needs a new version, and a way to read the old.
 */
const golden: readonly (readonly [string, Entry, string])[] = [
  ['an empty entry', emptyEntry(300), '01ac02'],
  ['a command', commandEntry(1, Buffer.from('abc'), ''), '02010003616263'],
  ['a command with a request', commandEntry(1, Buffer.from('abc'), 'q1'), '020102713103616263'],
  [
    'members',
    membersEntry(2, [...seats(1), { id: 300, address: 'a:1', isVoter: false }]),
    '030202' + '0102723101' + 'ac0203613a3100',
  ],
];

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const reader = (text: string): ByteReader => new ByteReader(Buffer.from(text, 'hex'));

describe('the form of entries', () => {
  it('is version 1', () => expect(wireVersion).toBe(1));

  it.each(golden)('%s', (_, entry, bytes) => {
    expect(hex(entry.encoded)).toBe(bytes);
    expect(readEntry(reader(bytes))).toEqual(entry);
  });

  it('holds any entries, one behind the other', () => {
    forSeeds(300, (prng) => {
      const entries = Array.from({ length: prng.below(5) }, () => randomEntry(prng));
      const bytes = Buffer.concat(entries.map(({ encoded }) => encoded));
      expect(readEntries(new ByteReader(bytes))).toEqual(entries);
    });
  });

  it('has the bytes of a command as they were at the call', () => {
    const command = Buffer.from('before');
    const entry = commandEntry(1, command, '');
    command.fill(0);
    expect(Buffer.from(entry.encoded).subarray(-6).toString()).toBe('before');
  });

  it.each([
    ['an unknown kind', '0401'],
    ['a command longer than the rest', '0201000461'],
    ['more members than there can be', '030110'.padEnd(200, '0')],
    ['no end', '01'],
  ])('has no entry with %s', (_, bytes) => {
    expect(() => readEntry(reader(bytes))).toThrow(MalformedBytes);
  });

  it('has as many members as there can be', () => {
    const ids = Array.from({ length: limits.membersMax }, (_, index) => index + 1);
    const entry = membersEntry(1, seats(...ids));
    expect(readEntry(new ByteReader(entry.encoded))).toEqual(entry);
  });
});
