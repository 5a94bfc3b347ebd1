import { expect } from 'vitest';
import {
  type JournalFixture,
  journalRecordFromText,
  journalRecordsToTexts,
  listJournalFiles,
  openTestJournal,
  testRecordLabelsInRange,
  tryOpenJournal,
} from './stage.ts';

export async function testCloseFlushesQueuedRecords(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage, { segmentBytes: 65_536 });
  const told: string[] = [];
  for (const label of testRecordLabelsInRange(0, 20))
    opened.journal.append(journalRecordFromText(label), () => told.push(label));
  await opened.close();
  expect(told).toEqual(testRecordLabelsInRange(0, 20));
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 20));
  await opened.close();
}

export async function testClosedJournalRejectsWrites(stage: JournalFixture): Promise<void> {
  const opened = await openTestJournal(stage);
  const closed = opened.close();
  expect(opened.journal.append(journalRecordFromText('late'), () => {})).toBe(false);
  expect(opened.journal.refusing).toBe('stopped');
  expect(
    opened.journal.snapshot(
      () => () => undefined,
      () => {},
    ),
  ).toBe(false);
  await closed;
  expect(opened.journal.refusing).toBe('stopped');
}

export async function testCloseAbortsSnapshot(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  await opened.append(journalRecordFromText('kept'));
  const endless = opened.journal.snapshot(
    () => () => journalRecordFromText('chunk', 100_000),
    (outcome) => expect(outcome).toMatchObject({ ok: false, failure: { kind: 'closed' } }),
  );
  expect(endless).toBe(true);
  await opened.close();
  expect(opened.counted('snapshot-failed')).toBe(1);
  expect(await listJournalFiles(stage, 'snapshot')).toEqual([]);
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(['kept']);
  await opened.close();
}

export async function testCloseReleasesFolderLock(stage: JournalFixture): Promise<void> {
  const opened = await openTestJournal(stage);
  await opened.append(journalRecordFromText('mine'));
  const { outcome } = await tryOpenJournal(stage);
  expect(outcome).toMatchObject({ ok: false, failure: { kind: 'in-use' } });
  await opened.append(journalRecordFromText('still mine'));
  await opened.close();
  const next = await openTestJournal(stage);
  expect(journalRecordsToTexts(next.records)).toEqual(['mine', 'still mine']);
  await next.close();
}
