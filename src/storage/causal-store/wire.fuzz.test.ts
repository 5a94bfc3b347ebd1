import { describe, expect, it } from 'vitest';
import type { Prng } from '../../foundation/std/index.ts';
import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import { forEachSeed, pickRandomElement } from '../../foundation/std/testing/index.ts';
import { State } from './core/data/state.ts';
import { decodeJournalNote, encodeJournalNote } from './core/durable/notes.ts';
import { SnapshotScan } from './core/snapshots/scan.ts';
import { emptyStagedSnapshot, stageSnapshotChunk } from './core/snapshots/staged.ts';
import {
  mergeSnapshotTrailer,
  readSnapshotTrailer,
  snapshotTrailerOf,
  writeSnapshotTrailer,
} from './core/snapshots/trailer.ts';
import * as messages from './messages.ts';
import {
  parseVersionVector,
  randomCausalRecord,
  testNodeIdFromHexDigit,
  toEncodedRecord,
} from './testing/records.ts';
import { decodeCausalRecord, encodeCausalRecord } from './wire.ts';

function randomState(prng: Prng): State {
  const state = new State();
  for (let count = prng.below(20); count >= 0; count--) state.apply(randomCausalRecord(prng));
  return state;
}

const identity = {
  node: testNodeIdFromHexDigit('1'),
  start: 2,
  origin: testNodeIdFromHexDigit('a'),
  address: 'r1:8090',
};

/** Every format read from a disk or a peer, with a generator of valid bytes and its decoder. */
const formats: readonly (readonly [string, (prng: Prng) => Uint8Array, (bytes: Uint8Array) => unknown])[] =
  [
    ['records', (prng) => encodeCausalRecord(randomCausalRecord(prng)), decodeCausalRecord],
    [
      'notes',
      (prng) =>
        encodeJournalNote({
          note: prng.chance(0.5) ? 'replacing-join' : 'add-partial',
          rejoins: { ...identity, stamp: 9, leaves: 'o:1' },
        }),
      decodeJournalNote,
    ],
    [
      'notes of merges',
      () =>
        encodeJournalNote({
          note: 'merge',
          stable: parseVersionVector('a5 b300'),
          horizon: 300,
          mark: testNodeIdFromHexDigit('c'),
          keepsInitialMembers: true,
        }),
      decodeJournalNote,
    ],
    [
      'greetings',
      () => messages.encodeGreeting({ ...identity, group: 0, applied: parseVersionVector('a5 b300') }),
      messages.decodeGreeting,
    ],
    [
      'verdicts',
      () =>
        messages.encodeVerdict({
          verdict: 'rejoin',
          presenceBy: { rank: 2, stamp: 300, origin: testNodeIdFromHexDigit('b'), sequence: 4 },
        }),
      messages.decodeVerdict,
    ],
    [
      'pulls',
      () => messages.encodePull({ epoch: 3, accepted: parseVersionVector('a5 b9') }),
      messages.decodePull,
    ],
    [
      'batches',
      (prng) =>
        messages.encodeBatch({
          epoch: 3,
          wantsAck: true,
          records: [encodeCausalRecord(randomCausalRecord(prng))],
        }),
      (bytes) => messages.decodeBatch(bytes).records.map(decodeCausalRecord),
    ],
    [
      'acknowledgements',
      () => messages.encodeAck({ origin: testNodeIdFromHexDigit('a'), sequence: 7 }),
      messages.decodeAck,
    ],
    [
      'joins',
      () => messages.encodeJoinRequest({ node: testNodeIdFromHexDigit('c') }),
      messages.decodeJoinRequest,
    ],
    [
      'trailers',
      (prng) => {
        const writer = new ByteWriter();
        writeSnapshotTrailer(writer, snapshotTrailerOf(randomState(prng), true));
        return writer.take();
      },
      (bytes) => mergeSnapshotTrailer(new State(), readSnapshotTrailer(new ByteReader(bytes))),
    ],
    [
      'chunks of snapshots',
      (prng) => {
        const tail = [toEncodedRecord(randomCausalRecord(prng))];
        return new SnapshotScan(randomState(prng), { tail: () => tail }).next() ?? new Uint8Array(0);
      },
      (bytes) => stageSnapshotChunk(emptyStagedSnapshot(), bytes),
    ],
  ];

describe.each(formats)('%s', (_, whole, read) => {
  it('valid encodings decode without error', () => {
    forEachSeed(50, (prng) => {
      expect(() => read(whole(prng))).not.toThrow();
    });
  });

  it('corrupted encodings either decode or throw MalformedBytes', () => {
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
  });
});

function flipped(prng: Prng, bytes: Buffer): Buffer {
  const at = prng.below(bytes.length);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << prng.below(8));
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
