import { describe, expect, it } from 'vitest';
import type { Prng } from '../../foundation/std/index.ts';
import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import { forEachSeed, pick } from '../../foundation/std/testing/index.ts';
import { readSnapshotTrailer, writeSnapshotTrailer } from './core/header.ts';
import { decodeJournalNote, encodeJournalNote } from './core/notes.ts';
import { emptyStagedSnapshot, SnapshotScan, stageChunk } from './core/scan.ts';
import { State } from './core/state.ts';
import * as messages from './messages.ts';
import { parseVector, randomRecord, testId, toEncodedRecord } from './testing/records.ts';
import { decodeRecord, encodeRecord } from './wire.ts';

function randomState(prng: Prng): State {
  const state = new State();
  for (let count = prng.below(20); count >= 0; count--) state.apply(randomRecord(prng));
  return state;
}

const identity = { node: testId('1'), start: 2, origin: testId('a'), address: 'r1:8090' };

/** Every format read from a disk or a peer, with a generator of valid bytes and its decoder. */
const formats: readonly (readonly [string, (prng: Prng) => Uint8Array, (bytes: Uint8Array) => unknown])[] =
  [
    ['records', (prng) => encodeRecord(randomRecord(prng)), decodeRecord],
    [
      'notes',
      (prng) =>
        encodeJournalNote({
          note: 'publish',
          rejoins: prng.chance(0.5) ? { ...identity, stamp: 9, leaves: 'o:1' } : undefined,
        }),
      decodeJournalNote,
    ],
    [
      'greetings',
      () => messages.encodeGreeting({ ...identity, group: 0, applied: parseVector('a5 b300') }),
      messages.decodeGreeting,
    ],
    [
      'verdicts',
      () =>
        messages.encodeVerdict({
          judgement: 'rejoin',
          listed: true,
          presenceBy: { rank: 2, stamp: 300, origin: testId('b'), sequence: 4 },
          bindingBy: undefined,
          forgotten: undefined,
        }),
      messages.decodeVerdict,
    ],
    ['pulls', () => messages.encodePull({ epoch: 3, accepted: parseVector('a5 b9') }), messages.decodePull],
    [
      'batches',
      (prng) =>
        messages.encodeRecords({ epoch: 3, wantsAck: true, records: [encodeRecord(randomRecord(prng))] }),
      (bytes) => messages.decodeRecords(bytes).records.map(decodeRecord),
    ],
    [
      'acknowledgements',
      () => messages.encodeAck({ origin: testId('a'), sequence: 7 }),
      messages.decodeAck,
    ],
    ['joins', () => messages.encodeJoin({ epoch: 2, node: testId('c') }), messages.decodeJoin],
    [
      'headers',
      (prng) => {
        const writer = new ByteWriter();
        writeSnapshotTrailer(writer, randomState(prng));
        return writer.take();
      },
      (bytes) => readSnapshotTrailer(new ByteReader(bytes)).mergeInto(new State()),
    ],
    [
      'chunks of snapshots',
      (prng) => {
        const tail = [toEncodedRecord(randomRecord(prng))];
        return new SnapshotScan(randomState(prng), { tail: () => tail }).next() ?? new Uint8Array(0);
      },
      (bytes) => stageChunk(emptyStagedSnapshot(), bytes),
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
      const damaged = pick(prng, [flipped, cut, overwritten, garbage])(prng, Buffer.from(good));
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
