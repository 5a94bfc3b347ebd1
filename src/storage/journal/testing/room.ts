import { expect } from 'vitest';
import {
  type JournalFixture,
  journalRecordFromText,
  journalRecordsToTexts,
  listJournalFiles,
  openTestJournal,
  testRecordLabelsInRange,
} from './stage.ts';

export async function testFullDiskRejectsAppends(stage: JournalFixture): Promise<void> {
  const { faults } = stage.host;
  const first = await openTestJournal(stage);
  await first.append(journalRecordFromText('r0'));
  await first.close();
  const fault = faults.inject({ kind: 'disk', full: true });
  // Existing records are still readable on a full disk.
  const opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(['r0']);
  for (let round = 0; round < 3; round++) {
    expect(opened.journal.append(journalRecordFromText('refused'), () => expect.unreachable())).toBe(false);
    expect(opened.journal.refusing).toBe('full');
  }
  expect(opened.counted('full')).toBe(1);
  faults.heal(fault);
  await stage.until(() => opened.journal.refusing === undefined, 'it notices that there is room');
  expect(opened.counted('room')).toBe(1);
  await opened.append(journalRecordFromText('r1'));
  await opened.close();
  const last = await openTestJournal(stage);
  expect(journalRecordsToTexts(last.records)).toEqual(['r0', 'r1']);
  await last.close();
}

export async function testFullDiskDelaysRecords(stage: JournalFixture): Promise<void> {
  const { faults } = stage.host;
  const opened = await openTestJournal(stage, { segmentBytes: 65_536 });
  const told: string[] = [];
  faults.inject({ kind: 'disk', full: true });
  for (const label of testRecordLabelsInRange(0, 10)) {
    expect(opened.journal.append(journalRecordFromText(label), () => told.push(label))).toBe(true);
  }
  await stage.until(() => opened.counted('full') === 1, 'a write finds no room');
  expect(opened.journal.append(journalRecordFromText('refused'), () => expect.unreachable())).toBe(false);
  expect(opened.journal.refusing).toBe('full');
  expect(told).toEqual([]);
  faults.healAll();
  await stage.until(() => told.length === 10, 'what was held is durable');
  expect(told).toEqual(testRecordLabelsInRange(0, 10));
  expect(opened.journal.refusing).toBe(undefined);
  expect([opened.counted('full'), opened.counted('room'), opened.fatal]).toEqual([1, 1, []]);
  await opened.close();
  const next = await openTestJournal(stage);
  expect(journalRecordsToTexts(next.records)).toEqual(testRecordLabelsInRange(0, 10));
  await next.close();
}

export async function testFullDiskAbortsSnapshot(stage: JournalFixture): Promise<void> {
  const { faults } = stage.host;
  let opened = await openTestJournal(stage);
  await opened.append(journalRecordFromText('r0'));
  faults.inject({ kind: 'disk', full: true });
  expect(await opened.snapshot(journalRecordFromText('chunk'))).toMatchObject({
    ok: false,
    failure: { kind: 'full' },
  });
  faults.healAll();
  expect(opened.counted('snapshot-failed')).toBe(1);
  expect(await listJournalFiles(stage, 'snapshot')).toEqual([]);
  await opened.append(journalRecordFromText('r1'));
  // This time the disk fills up in the middle of the snapshot.
  let chunks = 0;
  let outcome: unknown;
  opened.journal.snapshot(
    () => () => {
      if (++chunks === 3) faults.inject({ kind: 'disk', full: true });
      return chunks > 5 ? undefined : journalRecordFromText('chunk', 300_000);
    },
    (settled) => {
      outcome = settled;
    },
  );
  await stage.until(() => outcome !== undefined, 'the snapshot is given up');
  expect(outcome).toMatchObject({ ok: false, failure: { kind: 'full' } });
  faults.healAll();
  expect(await listJournalFiles(stage, 'snapshot')).toEqual([]);
  expect(await opened.snapshot(journalRecordFromText('chunk'))).toMatchObject({ ok: true, position: 2 });
  await opened.close();
  opened = await openTestJournal(stage);
  expect([journalRecordsToTexts(opened.chunks), journalRecordsToTexts(opened.records)]).toEqual([
    ['chunk'],
    [],
  ]);
  await opened.close();
}
