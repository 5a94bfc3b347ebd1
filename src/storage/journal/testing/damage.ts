import { expect } from 'vitest';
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
} from './stage.ts';

/** The size of a record in a segment: its frame header and 100 bytes of payload. */
const stepBytes = 112;
const headerBytes = 32;

function segmentName(number: number): string {
  return `${String(number).padStart(16, '0')}.segment`;
}

function offsetOf(index: number): number {
  return headerBytes + index * stepBytes;
}

/** Writes the records numbered `from` up to but excluding `to`, one per write unless `together` is set. */
async function fill(stage: JournalFixture, from: number, to: number, together = false): Promise<void> {
  const opened = await openTestJournal(stage, { segmentBytes: 1024 });
  const records = testRecordLabelsInRange(from, to).map((label) => journalRecordFromText(label, 100));
  if (together) await opened.append(...records);
  else for (const each of records) await opened.append(each);
  await opened.close();
}

export async function testJournalDamageIsDescribed(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 5);
  await corruptJournalFile(stage, segmentName(1), offsetOf(2) + 50);
  const { outcome } = await tryOpenJournal(stage);
  const failure = outcome.ok ? undefined : outcome.failure;
  expect(failure).toMatchObject({
    kind: 'damaged',
    damage: { file: segmentName(1), offset: offsetOf(2), position: 2, where: 'middle' },
  });
  expect(failure?.message).toBe(
    `${stage.folder}/journal/${segmentName(1)} is damaged at byte 256: a record with a wrong checksum; ` +
      'what was written later follows. Restore the folder from a backup or a replica, or open it with ' +
      "onDamage: 'truncate': that leaves out this record and all later ones, and keeps their bytes " +
      'beside them.',
  );
}

export async function testTailDamageIsDistinguished(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 4);
  // The first of these records gets its own write, and the remaining records share a second write.
  await fill(stage, 4, 8, true);
  await corruptJournalFile(stage, segmentName(2), offsetOf(3) + 20);
  expect(await detectJournalDamage(stage)).toMatchObject({ where: 'tail', position: 7 });
  // The following records were in the same write, so this looks like a torn write.
  await corruptJournalFile(stage, segmentName(2), offsetOf(1) + 20);
  expect(await detectJournalDamage(stage)).toMatchObject({ where: 'tail', position: 5 });
  await corruptJournalFile(stage, segmentName(2), offsetOf(0) + 20);
  expect(await detectJournalDamage(stage)).toMatchObject({ where: 'tail', position: 4 });
  await corruptJournalFile(stage, segmentName(1), offsetOf(3) + 20);
  expect(await detectJournalDamage(stage)).toMatchObject({
    where: 'middle',
    position: 3,
    file: segmentName(1),
  });
}

export async function testEveryCorruptByteDetected(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 3);
  const bytes = await readJournalFile(stage, segmentName(1));
  for (let offset = offsetOf(1); offset < offsetOf(2); offset += stage.byteStep) {
    await corruptJournalFile(stage, segmentName(1), offset);
    const damage = await detectJournalDamage(stage);
    expect(damage, `byte ${offset}`).toMatchObject({ offset: offsetOf(1), position: 1, where: 'middle' });
    await corruptJournalFile(stage, segmentName(1), 0, bytes);
  }
  // The record is replaced by zeros, like a sector that was never written.
  await corruptJournalFile(stage, segmentName(1), offsetOf(1), new Uint8Array(stepBytes));
  expect(await detectJournalDamage(stage)).toMatchObject({ position: 1, where: 'middle' });
  await corruptJournalFile(stage, segmentName(1), offsetOf(1), bytes.subarray(offsetOf(1)));
  // The first record is duplicated into the place of the second.
  const first = bytes.subarray(offsetOf(0), offsetOf(1));
  await corruptJournalFile(stage, segmentName(1), offsetOf(1), first);
  expect((await detectJournalDamage(stage)).what).toBe('record 0 where 1 should be');
}

export async function testDamagedRecordsTruncated(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 5);
  await corruptJournalFile(stage, segmentName(1), offsetOf(3) + 20);
  const damaged = await readJournalFile(stage, segmentName(1));
  let opened = await openTestJournal(stage, { onDamage: 'truncate' });
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 3));
  const { damage, position } = opened.outcome.recovered;
  expect(position).toBe(3);
  expect(damage).toMatchObject([{ offset: offsetOf(3), position: 3, where: 'middle' }]);
  expect(opened.events[0]).toEqual({ type: 'damage', damage: damage[0] });
  expect(await listJournalFiles(stage, '.damaged')).toEqual([`${segmentName(1)}.damaged-1`]);
  const quarantine = await readJournalFile(stage, `${segmentName(1)}.damaged-1`);
  expect(quarantine).toEqual(damaged.slice(offsetOf(3), offsetOf(5)));
  await opened.append(journalRecordFromText('new r3'));
  await opened.close();
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual([...testRecordLabelsInRange(0, 3), 'new r3']);
  await opened.close();
}

export async function testLaterSegmentsQuarantined(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 30);
  expect((await listJournalFiles(stage, '.segment')).length).toBeGreaterThanOrEqual(4);
  await corruptJournalFile(stage, segmentName(2), offsetOf(2) + 20);
  let opened = await openTestJournal(stage, { onDamage: 'truncate', segmentBytes: 1024 });
  const left = journalRecordsToTexts(opened.records);
  expect(left).toEqual(testRecordLabelsInRange(0, 10));
  const quarantine = await listJournalFiles(stage, '.damaged');
  expect(quarantine.slice(0, 3)).toEqual([2, 3, 4].map((number) => `${segmentName(number)}.damaged-1`));
  await opened.append(journalRecordFromText('r10'));
  // The new segment has a fresh number, so that it cannot be confused with a quarantined one.
  const used = (await listJournalFiles(stage, '.segment')).filter((name) => name.endsWith('.segment'));
  expect(used.length).toBe(3);
  expect(Number.parseInt(used.at(-1) ?? '', 10)).toBeGreaterThan(
    Number.parseInt(quarantine.at(-1) ?? '', 10),
  );
  await opened.close();
  opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 11));
  await opened.close();
}

export async function testCorruptHeadersDetected(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 3);
  await fill(stage, 3, 6);
  const bytes = await readJournalFile(stage, segmentName(2));
  for (let offset = 0; offset < headerBytes; offset += stage.byteStep) {
    await corruptJournalFile(stage, segmentName(2), offset);
    expect(await detectJournalDamage(stage), `byte ${offset}`).toMatchObject({
      file: segmentName(2),
      offset: 0,
      position: 3,
      where: 'middle',
    });
    await corruptJournalFile(stage, segmentName(2), offset);
  }
  // The header is replaced by that of another segment.
  const other = await readJournalFile(stage, segmentName(1));
  await corruptJournalFile(stage, segmentName(2), 0, other.subarray(0, headerBytes));
  expect((await detectJournalDamage(stage)).what).toBe('the header of segment 1');
  // A write torn at the very beginning of a segment.
  await corruptJournalFile(stage, segmentName(2), 0, new Uint8Array(headerBytes));
  await corruptJournalFile(stage, segmentName(2), offsetOf(1), new Uint8Array(2 * stepBytes));
  expect(await detectJournalDamage(stage)).toMatchObject({ offset: 0, where: 'tail', position: 3 });
  const opened = await openTestJournal(stage, { onDamage: 'truncate' });
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 3));
  expect(await listJournalFiles(stage, '.damaged')).toEqual([`${segmentName(2)}.damaged-1`]);
  expect(bytes.byteLength).toBe(1024);
  await opened.close();
}

export async function testMissingSegmentReported(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 30);
  const { disk } = stage.host;
  const path = `${stage.folder}/journal/${segmentName(2)}`;
  await expectDiskSuccess<void>(stage, (done) => disk.remove(path, done));
  const damage = await detectJournalDamage(stage);
  expect(damage).toMatchObject({ file: segmentName(1), position: 8, where: 'middle' });
  expect(damage.what).toBe('records 8 to 15 are missing');
  const opened = await openTestJournal(stage, { onDamage: 'truncate' });
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 8));
  await opened.close();
  const next = await openTestJournal(stage);
  expect(next.outcome.recovered).toMatchObject({ position: 8, damage: [] });
  await next.close();
}

export async function testTrailingGarbageIgnored(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 3);
  await fill(stage, 3, 6);
  // The damage is after the records of the first segment, in zeros that are never read.
  await corruptJournalFile(stage, segmentName(1), offsetOf(3) + 200);
  const opened = await openTestJournal(stage);
  expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 6));
  await opened.close();
  // In the last segment, non-zero bytes after the records may be the remains of a torn write.
  await corruptJournalFile(stage, segmentName(2), offsetOf(3) + 200);
  const damage = await detectJournalDamage(stage);
  expect(damage).toMatchObject({ offset: offsetOf(3), where: 'tail', position: 6 });
  expect(damage.what).toBe('zeros where record 6 should be');
}

export async function testRecentQuarantineFilesKept(stage: JournalFixture): Promise<void> {
  for (let time = 1; time <= 6; time++) {
    await fill(stage, 0, 1);
    const segments = (await listJournalFiles(stage, '.segment')).filter((each) =>
      each.endsWith('.segment'),
    );
    const name = segments.at(-1) ?? '';
    await corruptJournalFile(stage, name, 40);
    const opened = await openTestJournal(stage, { onDamage: 'truncate' });
    expect(opened.records).toEqual([]);
    await opened.close();
  }
  const turns = (await listJournalFiles(stage, '.damaged')).map((name) => name.replace(/.*-/, ''));
  expect(turns.sort()).toEqual(['3', '4', '5', '6']);
}

export async function testNewerJournalFormatRejected(stage: JournalFixture): Promise<void> {
  await fill(stage, 0, 1);
  const header = (await readJournalFile(stage, segmentName(1))).slice(0, headerBytes);
  const view = new DataView(header.buffer);
  view.setUint32(8, 2, true);
  const { crc32 } = await import('node:zlib');
  view.setUint32(28, crc32(header.subarray(0, 28)), true);
  await corruptJournalFile(stage, segmentName(1), 0, header);
  for (const onDamage of ['stop', 'truncate'] as const) {
    const { outcome } = await tryOpenJournal(stage, { onDamage });
    expect(outcome).toMatchObject({ ok: false, failure: { kind: 'newer' } });
    expect(outcome.ok ? '' : outcome.failure.message).toContain('written by a newer version');
  }
}

export async function testDamageBeforeSnapshotSurvived(stage: JournalFixture): Promise<void> {
  let opened = await openTestJournal(stage);
  await opened.append(...testRecordLabelsInRange(0, 6).map((label) => journalRecordFromText(label, 100)));
  await opened.snapshot(journalRecordFromText('six'));
  await opened.append(journalRecordFromText('r6'));
  await opened.close();
  await corruptJournalFile(stage, segmentName(1), offsetOf(2) + 20);
  opened = await openTestJournal(stage, { onDamage: 'truncate' });
  expect([journalRecordsToTexts(opened.chunks), journalRecordsToTexts(opened.records)]).toEqual([
    ['six'],
    [],
  ]);
  expect(opened.outcome.recovered).toMatchObject({ position: 6, damage: [{ position: 6 }] });
  await opened.close();
  opened = await openTestJournal(stage);
  expect(opened.outcome.recovered).toMatchObject({ position: 6, damage: [] });
  await opened.append(journalRecordFromText('new r6'));
  await opened.close();
  opened = await openTestJournal(stage);
  expect([journalRecordsToTexts(opened.chunks), journalRecordsToTexts(opened.records)]).toEqual([
    ['six'],
    ['new r6'],
  ]);
  await opened.close();
}
