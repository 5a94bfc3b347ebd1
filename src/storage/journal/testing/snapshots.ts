import { expect } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import {
  corruptJournalFile,
  detectJournalDamage,
  expectDiskSuccess,
  type JournalFixture,
  journalRecordFromText,
  journalRecordsToTexts,
  listJournalFiles,
  openTestJournal,
  readJournalFile,
  testRecordLabelsInRange,
  tryOpenJournal,
  withFile,
} from './stage.ts';

export async function testSnapshotReplacesRecords(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  for (const label of testRecordLabelsInRange(0, 100))
    await opened.append(journalRecordFromText(label, 200));
  expect((await listJournalFiles(stage, '.segment')).length).toBeGreaterThan(5);
  const outcome = await opened.snapshot(journalRecordFromText('one'), journalRecordFromText('two'));
  const [name = ''] = await listJournalFiles(stage, '.snapshot');
  expect(outcome).toEqual({
    ok: true,
    position: 100,
    bytes: (await readJournalFile(stage, name)).byteLength,
  });
  // Only the current segment and the preallocated one remain.
  expect((await listJournalFiles(stage, '.segment')).length).toBeLessThanOrEqual(2);
  await opened.append(journalRecordFromText('r100'));
  await opened.close();
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.chunks)).toEqual(['one', 'two']);
  expect(journalRecordsToTexts(opened.records)).toEqual(['r100']);
  expect(opened.outcome.recovered).toMatchObject({ position: 101, snapshotPosition: 100, records: 1 });
  await opened.snapshot(journalRecordFromText('three'));
  expect(await listJournalFiles(stage, '.snapshot')).toEqual(['0000000000000101.snapshot']);
  await opened.close();
  opened = await openTestJournal(stage);
  expect([journalRecordsToTexts(opened.chunks), journalRecordsToTexts(opened.records)]).toEqual([
    ['three'],
    [],
  ]);
  expect(opened.journal.position).toBe(101);
  await opened.close();
}

export async function testAppendsDuringSnapshot(stage: JournalFixture): Promise<void> {
  const opened = await openTestJournal(stage, { segmentBytes: 65_536 });
  await opened.append(journalRecordFromText('r0'));
  let position = 1;
  let durable = 0;
  let ended = false;
  let chunks = 0;
  opened.journal.snapshot(
    (at) => {
      expect(at).toBe(1);
      return () => {
        if (chunks === 40) return undefined;
        chunks++;
        if (opened.journal.append(journalRecordFromText(`r${position}`), () => durable++)) position++;
        return journalRecordFromText(`c${chunks}`, 50_000);
      };
    },
    (outcome) => {
      expect(outcome).toMatchObject({ ok: true, position: 1 });
      ended = true;
    },
  );
  // The snapshot's source was read for at most one event-loop turn.
  expect(chunks).toBeLessThan(7);
  await stage.until(() => ended && durable === position - 1, 'all is durable');
  expect(position).toBeGreaterThan(20);
  await opened.close();
  const next = await openTestJournal(stage);
  expect(journalRecordsToTexts(next.chunks)).toEqual(
    Array.from({ length: 40 }, (_, index) => `c${index + 1}`),
  );
  expect(journalRecordsToTexts(next.records)).toEqual(testRecordLabelsInRange(1, position));
  await next.close();
}

export async function testAllSnapshotSizesAccepted(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  expect(await opened.snapshot()).toMatchObject({ ok: true, position: 0 });
  await opened.close();
  opened = await openTestJournal(stage);
  expect(opened.outcome.recovered).toMatchObject({ position: 0, snapshotPosition: 0, records: 0 });
  const prng = new Prng(3);
  const chunks = [1, 100_000, 262_000, 300_000, 3, 2_500_000].map((length) => prng.bytes(length));
  await opened.append(journalRecordFromText('r0'));
  expect(await opened.snapshot(journalRecordFromText('other'))).toMatchObject({ ok: true });
  expect(await opened.snapshot(...chunks)).toMatchObject({ ok: true, position: 1 });
  await opened.close();
  opened = await openTestJournal(stage);
  expect(opened.chunks.map((chunk) => chunk.byteLength)).toEqual(chunks.map((chunk) => chunk.byteLength));
  for (const [index, chunk] of chunks.entries()) {
    expect(Buffer.compare(opened.chunks[index] as Uint8Array, chunk)).toBe(0);
  }
  await opened.close();
}

export async function testOneSnapshotAtATime(stage: JournalFixture): Promise<void> {
  const opened = await openTestJournal(stage);
  let ended = 0;
  const take = (): boolean =>
    opened.journal.snapshot(
      () => () => undefined,
      () => ended++,
    );
  expect([take(), take()]).toEqual([true, false]);
  await stage.until(() => ended === 1, 'the first ends');
  expect(take()).toBe(true);
  await stage.until(() => ended === 2, 'the next ends');
  await opened.close();
}

export async function testBytesSinceSnapshotCounted(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  expect(opened.journal.bytesSinceSnapshot).toBe(0);
  await opened.append(journalRecordFromText('x', 100), journalRecordFromText('x', 20));
  expect(opened.journal.bytesSinceSnapshot).toBe(120);
  await opened.close();
  opened = await openTestJournal(stage);
  expect(opened.journal.bytesSinceSnapshot).toBe(120);
  await opened.snapshot(journalRecordFromText('x', 1000));
  expect(opened.journal.bytesSinceSnapshot).toBe(0);
  await opened.append(journalRecordFromText('x', 7));
  expect(opened.journal.bytesSinceSnapshot).toBe(7);
  await opened.close();
  opened = await openTestJournal(stage);
  expect(opened.journal.bytesSinceSnapshot).toBe(7);
  await opened.close();
}

/** Writes 60 records, with snapshots at positions 20 and 40. */
async function prepare(stage: JournalFixture, olderSnapshots: 0 | 1): Promise<void> {
  const opened = await openTestJournal(stage, { olderSnapshots });
  for (const label of testRecordLabelsInRange(0, 60)) {
    await opened.append(journalRecordFromText(label, 200));
    const { position } = opened.journal;
    if (position === 20 || position === 40) await opened.snapshot(journalRecordFromText(`to ${position}`));
  }
  await opened.close();
}

const newest = '0000000000000040.snapshot';

export async function testFallbackToOlderSnapshot(stage: JournalFixture): Promise<void> {
  await prepare(stage, 1);
  expect((await listJournalFiles(stage, '.snapshot')).length).toBe(2);
  await corruptJournalFile(stage, newest, 45);
  const opened = await openTestJournal(stage, { olderSnapshots: 1 });
  expect(journalRecordsToTexts(opened.chunks)).toEqual(['to 20']);
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(20, 60));
  const { damage, snapshotPosition } = opened.outcome.recovered;
  expect(snapshotPosition).toBe(20);
  expect(damage).toMatchObject([{ file: newest, offset: 32, where: 'snapshot', position: 40 }]);
  expect(opened.events[0]).toEqual({ type: 'damage', damage: damage[0] });
  await opened.close();
  // The damage is reported only once, because the file is quarantined.
  expect(await listJournalFiles(stage, '.damaged')).toEqual([`${newest}.damaged-1`]);
  const next = await openTestJournal(stage, { olderSnapshots: 1 });
  expect(next.outcome.recovered).toMatchObject({ damage: [], snapshotPosition: 20, records: 40 });
  await next.close();
}

export async function testFallbackToFullReplay(stage: JournalFixture): Promise<void> {
  const opened = await openTestJournal(stage, { olderSnapshots: 1 });
  for (const label of testRecordLabelsInRange(0, 60))
    await opened.append(journalRecordFromText(label, 200));
  await opened.snapshot(journalRecordFromText('all'));
  await opened.close();
  await corruptJournalFile(stage, '0000000000000060.snapshot', 3);
  const next = await openTestJournal(stage, { olderSnapshots: 1 });
  expect(next.outcome.recovered.snapshotPosition).toBe(undefined);
  expect([journalRecordsToTexts(next.chunks), journalRecordsToTexts(next.records)]).toEqual([
    [],
    testRecordLabelsInRange(0, 60),
  ]);
  await next.close();
}

/**
 * Tests that a snapshot at position 0 is kept. It holds data that is in no record, such as a state received
 * from a peer.
 */
export async function testSnapshotAtPositionZeroKept(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  await opened.snapshot(journalRecordFromText('sent'));
  for (const label of testRecordLabelsInRange(0, 5)) await opened.append(journalRecordFromText(label));
  await opened.snapshot(journalRecordFromText('all'));
  await opened.close();
  await corruptJournalFile(stage, '0000000000000005.snapshot', 45);
  // Recovery falls back to the snapshot at position 0 and all records after it.
  opened = await openTestJournal(stage);
  expect([journalRecordsToTexts(opened.chunks), journalRecordsToTexts(opened.records)]).toEqual([
    ['sent'],
    testRecordLabelsInRange(0, 5),
  ]);
  await opened.close();
  await corruptJournalFile(stage, '0000000000000000.snapshot', 45);
  for (const onDamage of ['stop', 'truncate'] as const) {
    const damage = await detectJournalDamage(stage, { onDamage });
    expect(damage).toMatchObject({ file: '0000000000000000.snapshot', where: 'snapshot', position: 0 });
  }
}

export async function testDamagedOnlySnapshotFails(stage: JournalFixture): Promise<void> {
  await prepare(stage, 0);
  await corruptJournalFile(stage, newest, 45);
  // Truncating would discard all data, which the journal must not decide by itself.
  for (const onDamage of ['stop', 'truncate'] as const) {
    expect(await detectJournalDamage(stage, { onDamage })).toMatchObject({
      file: newest,
      offset: 32,
      where: 'snapshot',
    });
  }
  const { outcome } = await tryOpenJournal(stage);
  const message = outcome.ok ? '' : outcome.failure.message;
  expect(message).toContain(`${newest} is damaged at byte 32: a chunk with a wrong checksum`);
  expect(message).toContain('Restore the folder from a backup or a replica, or move it away');
}

export async function testSnapshotCorruptionDetected(stage: JournalFixture): Promise<void> {
  const opened = await openTestJournal(stage, { olderSnapshots: 1 });
  await opened.append(journalRecordFromText('r0'));
  await opened.snapshot(journalRecordFromText('chunk'), journalRecordFromText('other'));
  await opened.close();
  const [name = ''] = await listJournalFiles(stage, '.snapshot');
  const bytes = await readJournalFile(stage, name);
  const whole = (): Promise<void> => corruptJournalFile(stage, name, 0, bytes);
  for (let offset = 0; offset < bytes.byteLength; offset += stage.byteStep) {
    await corruptJournalFile(stage, name, offset);
    const next = await openTestJournal(stage, { olderSnapshots: 1 });
    expect(next.outcome.recovered.damage.length, `byte ${offset}`).toBe(1);
    expect(journalRecordsToTexts(next.records)).toEqual(['r0']);
    await next.close();
    await whole();
  }
  for (const length of [0, 1, 31, 32, 40, bytes.byteLength - 32, bytes.byteLength - 1]) {
    await withFile(stage, name, (file) =>
      expectDiskSuccess<void>(stage, (done) => file.truncate(length, done)),
    );
    const next = await openTestJournal(stage, { olderSnapshots: 1 });
    expect(next.outcome.recovered.damage.length, `cut to ${length}`).toBe(1);
    await next.close();
    await whole();
  }
  const next = await openTestJournal(stage, { olderSnapshots: 1 });
  expect(journalRecordsToTexts(next.chunks)).toEqual(['chunk', 'other']);
  await next.close();
}

export async function testOpenFailsWithoutSnapshot(stage: JournalFixture): Promise<void> {
  await prepare(stage, 0);
  const { disk } = stage.host;
  await expectDiskSuccess<void>(stage, (done) => disk.remove(`${stage.folder}/journal/${newest}`, done));
  for (const onDamage of ['stop', 'truncate'] as const) {
    const damage = await detectJournalDamage(stage, { onDamage });
    expect(damage).toMatchObject({ offset: 0, position: 0 });
    expect(damage.what).toMatch(/^records 0 to \d+ are missing before it, and no snapshot covers them$/);
  }
}

export async function testTemporaryFilesRemoved(stage: JournalFixture): Promise<void> {
  await prepare(stage, 0);
  await corruptJournalFile(stage, '0000000000000060.snapshot.tmp', 0, journalRecordFromText('half of it'));
  const opened = await openTestJournal(stage);
  expect(await listJournalFiles(stage, '.tmp')).toEqual([]);
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(40, 60));
  await opened.close();
}
