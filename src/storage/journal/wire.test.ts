import { describe, expect, it } from 'vitest';
import { Prng } from '../../foundation/std/index.ts';
import { createSimulation } from '../../verification/simulator/index.ts';
import {
  corruptJournalFile,
  expectDiskSuccess,
  type JournalFixture,
  journalRecordFromText,
  journalRecordsToTexts,
  openTestJournal,
  readJournalFile,
} from './testing/stage.ts';
import {
  containsFrameOfLaterBatch,
  dataViewOf,
  readHeaderBlock,
  writeHeaderBlock,
  writeJournalFrame,
} from './wire.ts';

// Existing journals have these bytes. A format change must raise the version, and keep reading this one.
const segment = [
  // HFsegmnt, version 1, segment 1, first record 0, checksum
  '48467365676d6e74 01000000 0100000000000000 0000000000000000 0d7796b5',
  // checksum, length 3, record 0: one; written together with the header
  '0e884877 03000000 00000000 6f6e65',
  // length 3, the first of its write, record 1: two
  'f70aa2e9 03000080 01000000 74776f',
  // length 5, the first of its write, record 2: three
  'fefb4f5a 05000080 02000000 7468726565',
  // length 4, record 3: four
  '9243d947 04000000 03000000 666f7572',
];
const snapshot = [
  // HFsnapsh, version 1, position 4, 0, checksum
  '4846736e61707368 01000000 0400000000000000 0000000000000000 22d722db',
  // two chunks: chunk, other
  'a2737f41 05000000 00000000 6368756e6b',
  'ef235a1a 05000000 01000000 6f74686572',
  // HFsnpend, version 1, 2 chunks, 98 bytes, checksum
  '4846736e70656e64 01000000 0200000000000000 6200000000000000 5d585812',
];
const segmentName = '0000000000000001.segment';
const snapshotName = '0000000000000004.snapshot';

function bytesOf(lines: readonly string[]): Uint8Array {
  return new Uint8Array(Buffer.from(lines.join('').replaceAll(' ', ''), 'hex'));
}

function stage(): JournalFixture {
  const simulation = createSimulation({ seed: 1 });
  return {
    host: simulation.host('a'),
    folder: '/data',
    byteStep: 1,
    until: async (condition, what) => {
      if (!simulation.runUntil(condition, 10_000)) throw new Error(what);
    },
  };
}

describe('journal files', () => {
  it('writes segments and snapshots in exactly the version 1 format', async () => {
    const at = stage();
    const opened = await openTestJournal(at, { segmentBytes: 256, olderSnapshots: 1 });
    await opened.append(journalRecordFromText('one'));
    await opened.append(journalRecordFromText('two'));
    await opened.append(journalRecordFromText('three'), journalRecordFromText('four'));
    await opened.snapshot(journalRecordFromText('chunk'), journalRecordFromText('other'));
    await opened.close();
    const written = await readJournalFile(at, segmentName);
    const used = bytesOf(segment).byteLength;
    expect(Buffer.from(written.subarray(0, used)).toString('hex')).toBe(
      Buffer.from(bytesOf(segment)).toString('hex'),
    );
    expect(written.subarray(used)).toEqual(new Uint8Array(256 - used));
    expect(Buffer.from(await readJournalFile(at, snapshotName)).toString('hex')).toBe(
      Buffer.from(bytesOf(snapshot)).toString('hex'),
    );
  });

  it('reads segments and snapshots in the version 1 format', async () => {
    const at = stage();
    await expectDiskSuccess<void>(at, (done) => at.host.disk.makeDirectory('/data/journal', done));
    await corruptJournalFile(at, segmentName, 0, bytesOf(segment));
    let opened = await openTestJournal(at);
    expect(journalRecordsToTexts(opened.records)).toEqual(['one', 'two', 'three', 'four']);
    await opened.close();
    await corruptJournalFile(at, snapshotName, 0, bytesOf(snapshot));
    opened = await openTestJournal(at);
    expect([journalRecordsToTexts(opened.chunks), journalRecordsToTexts(opened.records)]).toEqual([
      ['chunk', 'other'],
      [],
    ]);
    await opened.close();
  });
});

describe('readBlock', () => {
  it('distinguishes valid, zeroed, mismatched, truncated and corrupt blocks', () => {
    const bytes = new Uint8Array(32);
    expect(readHeaderBlock(bytes, 'HFsegmnt')).toEqual({ kind: 'zeros' });
    writeHeaderBlock(dataViewOf(bytes), 'HFsegmnt', 2 ** 53 - 1, 7);
    expect(readHeaderBlock(bytes, 'HFsegmnt')).toEqual({ kind: 'block', one: 2 ** 53 - 1, other: 7 });
    expect(readHeaderBlock(bytes, 'HFsnapsh')).toMatchObject({
      what: 'a header of something else (HFsegmnt)',
    });
    expect(readHeaderBlock(bytes.subarray(0, 31), 'HFsegmnt')).toMatchObject({ kind: 'wrong' });
    bytes[20] = 8;
    expect(readHeaderBlock(bytes, 'HFsegmnt')).toMatchObject({ what: 'a header with a wrong checksum' });
  });
});

describe('holdsLaterWrite', () => {
  const frames = (sequences: readonly number[], opening: readonly number[]): Uint8Array => {
    const bytes = new Uint8Array(10_000);
    let end = 100;
    for (const sequence of sequences) {
      const payload = new Uint8Array(50).fill(1);
      const frame = { payload, sequence, opens: opening.includes(sequence) };
      end = writeJournalFrame({ bytes, view: dataViewOf(bytes) }, end, frame);
    }
    return bytes;
  };

  it('returns true when too many apparent frames exceed the search limit', () => {
    const bytes = new Uint8Array(16 * 1024 * 1024);
    const view = dataViewOf(bytes);
    // 64 KiB of payload mimic headers of maximum-size records, each of which would be checksummed.
    for (let offset = 0; offset < 65_536; offset += 12) {
      view.setUint32(offset, 1, true);
      view.setUint32(offset + 4, 0x8000_0000 + 8 * 1024 * 1024, true);
      view.setUint32(offset + 8, 600_000, true);
    }
    expect(containsFrameOfLaterBatch(bytes, 5)).toBe(true);
    expect(containsFrameOfLaterBatch(bytes.subarray(0, 10_000), 5)).toBe(false);
  });

  it('finds only an intact frame that opens a write and has a later sequence number', () => {
    expect(containsFrameOfLaterBatch(frames([5, 6, 7], [7]), 4)).toBe(true);
    expect(containsFrameOfLaterBatch(frames([5, 6, 7], []), 4)).toBe(false);
    // The damaged frame itself and earlier frames do not count as a later write.
    expect(containsFrameOfLaterBatch(frames([4], [4]), 4)).toBe(false);
    expect(containsFrameOfLaterBatch(frames([3], [3]), 4)).toBe(false);
    // This sequence number is impossible, because that many records do not fit before it.
    expect(containsFrameOfLaterBatch(frames([5000], [5000]), 4)).toBe(false);
    // Sequence numbers beyond 32 bits work too.
    expect(containsFrameOfLaterBatch(frames([2 ** 32 + 1], [2 ** 32 + 1]), 2 ** 32 - 1)).toBe(true);
    const broken = frames([5], [5]);
    broken[120] = 9;
    expect(containsFrameOfLaterBatch(broken, 4)).toBe(false);
  });

  it('returns false for 4 MiB of random bytes without timing out', () => {
    const rubbish = new Prng(1).bytes(4 * 1024 * 1024);
    expect(containsFrameOfLaterBatch(rubbish, 17)).toBe(false);
  });
});
