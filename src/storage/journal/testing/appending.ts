import { expect } from 'vitest';
import { AssertionFailure, Prng } from '../../../foundation/std/index.ts';
import { journalLimits } from '../index.ts';
import {
  type JournalFixture,
  journalRecordFromText,
  journalRecordsToTexts,
  listJournalFiles,
  openTestJournal,
  testRecordLabelsInRange,
} from './stage.ts';

export async function testAppendsAckedInOrder(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  const told: string[] = [];
  let inside = false;
  for (const label of testRecordLabelsInRange(0, 50)) {
    inside = true;
    expect(
      opened.journal.append(journalRecordFromText(label), () => {
        expect(inside, 'the completion comes after the call').toBe(false);
        told.push(label);
      }),
    ).toBe(true);
    inside = false;
  }
  await stage.until(() => told.length === 50, 'all are durable');
  expect(told).toEqual(testRecordLabelsInRange(0, 50));
  expect(opened.journal.position).toBe(50);
  await opened.close();
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 50));
  expect(opened.outcome.recovered).toEqual({
    position: 50,
    snapshotPosition: undefined,
    records: 50,
    damage: [],
  });
  await opened.close();
}

export async function testAppendCopiesRecordBytes(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  const bytes = journalRecordFromText('before');
  let durable = false;
  opened.journal.append(bytes, () => {
    durable = true;
  });
  bytes.fill(0);
  await stage.until(() => durable, 'it is durable');
  await opened.close();
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(['before']);
  await opened.close();
}

export async function testSameTickAppendsBatched(stage: JournalFixture): Promise<void> {
  const opened = await openTestJournal(stage, { segmentBytes: 1024 * 1024 });
  await opened.append(...testRecordLabelsInRange(0, 100).map((label) => journalRecordFromText(label)));
  const sizes = (): number[] =>
    opened.events.flatMap((event) => (event.type === 'committed' ? [event.records] : []));
  expect(sizes()).toEqual([100]);
  // Records appended from `durable` callbacks are batched as well.
  let told = 0;
  for (let index = 0; index < 10; index++) {
    opened.journal.append(journalRecordFromText('a'), () => {
      opened.journal.append(journalRecordFromText('b'), () => told++);
    });
  }
  await stage.until(() => told === 10, 'all are durable');
  expect(sizes().slice(1)).toEqual([10, 10]);
  await opened.close();
}

export async function testAllRecordSizesAccepted(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage, { segmentBytes: 24 * 1024 * 1024 });
  const prng = new Prng(7);
  const lengths = [1, 2, 3, 4095, 4096, 1_000_000, 1_048_576, 1_048_577, 3_000_000];
  const records = [...lengths, journalLimits.recordBytesMax].map((length) => prng.bytes(length));
  for (const each of records) await opened.append(each);
  expect(() => opened.journal.append(new Uint8Array(0), () => {})).toThrow(AssertionFailure);
  const tooLong = new Uint8Array(journalLimits.recordBytesMax + 1);
  expect(() => opened.journal.append(tooLong, () => {})).toThrow(AssertionFailure);
  await opened.close();
  opened = await openTestJournal(stage);
  expect(opened.records.length).toBe(records.length);
  for (const [index, each] of records.entries()) {
    expect(Buffer.compare(opened.records[index] as Uint8Array, each), `record ${index}`).toBe(0);
  }
  await opened.close();
}

export async function testReplayAcrossSegments(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  for (const label of testRecordLabelsInRange(0, 200))
    await opened.append(journalRecordFromText(label, 300));
  expect(opened.counted('segment')).toBe(16);
  // At most one segment is preallocated.
  expect((await listJournalFiles(stage, '.segment')).length).toBeLessThanOrEqual(17);
  await opened.close();
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 200));
  await opened.close();
}

export async function testOversizedRecordStored(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  await opened.append(journalRecordFromText('small'));
  await opened.append(journalRecordFromText('large', 100_000));
  await opened.append(journalRecordFromText('next'));
  await opened.close();
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(['small', 'large', 'next']);
  await opened.close();
}

export async function testFullQueueRejectsAppends(stage: JournalFixture): Promise<void> {
  const opened = await openTestJournal(stage, { segmentBytes: 64 * 1024 * 1024 });
  const megabyte = journalRecordFromText('x', 1024 * 1024);
  let accepted = 0;
  let durable = 0;
  while (opened.journal.append(megabyte, () => durable++)) accepted++;
  expect(opened.journal.refusing).toBe('busy');
  expect(accepted).toBe(Math.floor(journalLimits.queueBytesMax / (1024 * 1024 + 12)));
  await stage.until(() => opened.journal.refusing === undefined, 'some of it is durable');
  expect(opened.journal.append(megabyte, () => durable++)).toBe(true);
  await stage.until(() => durable === accepted + 1, 'all are durable');
  await opened.close();
}

export async function testJournalResumesAfterRestart(stage: JournalFixture): Promise<void> {
  let written = 0;
  for (let life = 0; life < 5; life++) {
    const opened = await openTestJournal(stage);
    expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, written));
    expect(opened.journal.position).toBe(written);
    // Each opening of the journal that appends records starts its own segment.
    expect((await listJournalFiles(stage, '.segment')).length).toBe(
      life === 0 ? 1 : life === 4 ? 4 : life + 1,
    );
    if (life === 3) {
      await opened.close();
      continue;
    }
    await opened.append(journalRecordFromText(`r${written}`));
    written++;
    await opened.close();
  }
}
