import { beforeAll, describe, expect, it } from 'vitest';
import type { Prng } from '../../foundation/std/index.ts';
import { ByteReader, MalformedBytes } from '../../foundation/std/index.ts';
import { forEachSeed, pickRandomElement } from '../../foundation/std/testing/index.ts';
import { DeduplicationTable } from './core/raft/requests.ts';
import { decodeRaftMessage, encodeRaftMessage, raftMessageKinds } from './messages.ts';
import {
  decodeRaftJournalRecord,
  decodeRaftSnapshotChunk,
  encodeRaftJournalRecord,
  encodeRaftSnapshotChunk,
} from './records.ts';
import { collectChunks } from './testing/core-disk.ts';
import { randomRaftEntry } from './testing/entries.ts';
import { randomRaftMessage } from './testing/messages.ts';
import { randomRaftJournalRecord, randomRaftSnapshotChunk } from './testing/records.ts';
import { readRaftEntries } from './wire.ts';

function randomRequests(prng: Prng): Uint8Array {
  const requests = new DeduplicationTable(100);
  for (let at = prng.below(9); at >= 0; at--) requests.keep(`q${at}`, at, prng.bytes(prng.below(50)));
  return collectChunks(requests.snapshot())[0] ?? new Uint8Array(0);
}

const messages = Object.entries(raftMessageKinds).map(
  ([name, kind]) =>
    [
      `messages: ${name}`,
      (prng: Prng) =>
        encodeRaftMessage(randomRaftMessage(prng, name as keyof typeof raftMessageKinds), {
          id: 1,
          mark: 300,
        }),
      (bytes: Uint8Array) => decodeRaftMessage(kind, bytes),
    ] as const,
);

/** Every format read from a disk or a peer, with a generator of valid bytes and its decoder. */
const formats: readonly (readonly [string, (prng: Prng) => Uint8Array, (bytes: Uint8Array) => unknown])[] =
  [
    [
      'entries',
      (prng) => Buffer.concat([randomRaftEntry(prng).encoded, randomRaftEntry(prng).encoded]),
      (bytes) => readRaftEntries(new ByteReader(bytes)),
    ],
    ...messages,
    ['records', (prng) => encodeRaftJournalRecord(randomRaftJournalRecord(prng)), decodeRaftJournalRecord],
    [
      'chunks of snapshots',
      (prng) => encodeRaftSnapshotChunk(randomRaftSnapshotChunk(prng)),
      decodeRaftSnapshotChunk,
    ],
    ['remembered requests', randomRequests, (bytes) => new DeduplicationTable(100).restore([bytes])],
  ];

beforeAll(() => globalThis.gc());

describe.each(formats)('%s', (_, whole, read) => {
  it('valid encodings decode without error', () => {
    forEachSeed(50, (prng) => {
      expect(() => read(whole(prng))).not.toThrow();
    });
  });

  it('corrupted encodings decode or throw MalformedBytes, in bounded time and memory', () => {
    const before = process.memoryUsage().arrayBuffers;
    forEachSeed(600, (prng) => {
      const good = whole(prng);
      const damaged = pickRandomElement(prng, [flipped, cut, overwritten, garbage])(
        prng,
        Buffer.from(good),
      );
      try {
        read(damaged);
      } catch (error) {
        if (!(error instanceof MalformedBytes)) throw error;
      }
    });
    // A forged length must not cause an allocation.
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(64 * 1024 * 1024);
  });
});

function flipped(prng: Prng, bytes: Buffer): Buffer {
  const at = prng.below(bytes.length);
  if (bytes.length > 0) bytes[at] = (bytes[at] ?? 0) ^ (1 << prng.below(8));
  return bytes;
}

function cut(prng: Prng, bytes: Buffer): Buffer {
  return bytes.subarray(0, prng.below(bytes.length));
}

/** Overwrites the tail so that its numbers are as large as possible. */
function overwritten(prng: Prng, bytes: Buffer): Buffer {
  bytes.fill(0xff, prng.below(bytes.length)).fill(0x0f, bytes.length - prng.below(bytes.length));
  return bytes;
}

function garbage(prng: Prng): Buffer {
  return Buffer.from(prng.bytes(prng.below(200)));
}
