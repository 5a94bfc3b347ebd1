import { describe, expect, it } from 'vitest';
import {
  simulatedJournalFixture as begin,
  type SimulatedJournalFixture as Story,
} from './testing/simulated.ts';
import {
  corruptJournalFile,
  journalRecordFromText,
  journalRecordsToTexts,
  listJournalFiles,
  type OpenedTestJournal,
  openTestJournal,
  testRecordLabelsInRange,
  tryOpenJournal,
} from './testing/stage.ts';
import { InstrumentedDisk } from './testing/watched-disk.ts';

/** Appends until the journal refuses, and returns the number of accepted records. */
async function fill(at: Story, opened: OpenedTestJournal, from: number): Promise<number> {
  let taken = 0;
  for (;;) {
    let durable = false;
    const accepted = opened.journal.append(journalRecordFromText(`r${from + taken}`, 100), () => {
      durable = true;
    });
    if (!accepted) return taken;
    taken++;
    // Preallocated space stays writable, so no record is held back.
    await at.until(() => durable, 'it is durable');
  }
}

describe('a failed journal write', () => {
  it('reports one fatal error, and accepts and acknowledges nothing afterwards', async () => {
    let ends = 0;
    for (let seed = 1; seed <= 60; seed++) {
      const at = begin(seed, { writeFailureChance: 0.05 });
      const disk = new InstrumentedDisk(at.host.disk);
      const { opened } = await tryOpenJournal(at, { segmentBytes: 1024, disk });
      // No file stays open, whether the failure occurs during opening or later.
      if (opened === undefined) expect(disk.openFiles, `seed ${seed}`).toBe(0);
      if (opened === undefined) continue;
      const { journal, fatal, events } = opened;
      const told: number[] = [];
      let toldBeforeEnd = -1;
      for (let index = 0; index < 100 && fatal.length === 0; index++) {
        const { position } = journal;
        journal.append(journalRecordFromText('x', 100), () => told.push(position));
        at.simulation.step();
        if (fatal.length > 0) toldBeforeEnd = told.length;
      }
      if (fatal.length === 0) continue;
      ends++;
      expect([journal.append(journalRecordFromText('late'), () => {}), journal.refusing]).toEqual([
        false,
        'stopped',
      ]);
      expect(
        journal.snapshot(
          () => () => undefined,
          () => {},
        ),
      ).toBe(false);
      at.simulation.runFor(1000);
      expect(told.length).toBe(toldBeforeEnd);
      expect(told).toEqual(Array.from(told, (_, index) => index));
      expect(fatal.length).toBe(1);
      expect(events.filter((event) => event.type === 'fatal').length).toBe(1);
      // The journal can still be closed, which releases its resources.
      await opened.close();
      expect([disk.openFiles, disk.openAtRelease], `seed ${seed}`).toEqual([0, 0]);
    }
    expect(ends).toBeGreaterThan(20);
  });

  it('closes the files of both active segments before the folder is unlocked', async () => {
    const at = begin(1, { latencyMsMin: 10, latencyMsMax: 20 });
    const disk = new InstrumentedDisk(at.host.disk);
    const opened = await openTestJournal(at, { segmentBytes: 1024, disk });
    await opened.append(...testRecordLabelsInRange(0, 6).map((label) => journalRecordFromText(label, 100)));
    // The next segment is ready. Two of these records go into the current segment, and the remaining records
    // into the next segment.
    at.simulation.runFor(1000);
    for (const label of testRecordLabelsInRange(6, 10))
      opened.journal.append(journalRecordFromText(label, 100), () => expect.unreachable());
    disk.failing = { write: 'io' };
    await at.until(() => opened.fatal.length > 0, 'the write fails');
    await opened.close();
    expect([disk.openFiles, disk.openAtRelease]).toEqual([0, 0]);
  });

  it('leaves no file open when it occurs while the journal opens', async () => {
    const at = begin(1);
    const disk = new InstrumentedDisk(at.host.disk);
    disk.failing = { write: 'io' };
    expect(await tryOpenJournal(at, { disk })).toMatchObject({
      outcome: { ok: false, failure: { kind: 'disk' } },
    });
    expect([disk.openFiles, disk.openAtRelease]).toEqual([0, 0]);
    disk.failing = {};
    await (await openTestJournal(at, { disk })).close();
  });

  it('aborts only the snapshot when it occurs in a snapshot file', async () => {
    let failures = 0;
    for (let seed = 1; seed <= 60; seed++) {
      const at = begin(seed, { writeFailureChance: 0.08 });
      const { opened } = await tryOpenJournal(at, { segmentBytes: 65_536 });
      if (opened === undefined) continue;
      const outcome = await opened.snapshot(
        ...testRecordLabelsInRange(0, 4).map((label) => journalRecordFromText(label, 300_000)),
      );
      if (outcome.ok) continue;
      failures++;
      expect(outcome.failure.kind).toBe('io');
      expect(opened.fatal).toEqual([]);
      expect(opened.journal.refusing).toBe(undefined);
    }
    expect(failures).toBeGreaterThan(10);
  });
});

describe('a failed directory sync', () => {
  it('stops the journal when it follows the rename of a snapshot', async () => {
    const at = begin(1);
    const disk = new InstrumentedDisk(at.host.disk);
    const opened = await openTestJournal(at, { disk });
    await opened.append(journalRecordFromText('r0'));
    disk.failing = { syncDirectory: 'io' };
    expect(await opened.snapshot(journalRecordFromText('chunk'))).toMatchObject({
      ok: false,
      failure: { kind: 'io' },
    });
    expect([opened.fatal.length, opened.journal.refusing]).toEqual([1, 'stopped']);
    expect([opened.counted('fatal'), opened.counted('snapshot-failed')]).toEqual([1, 0]);
    await opened.close();
  });
});

describe('a journal without free file descriptors', () => {
  it('refuses records while it cannot open a segment, and then recovers', async () => {
    const at = begin(1);
    const disk = new InstrumentedDisk(at.host.disk);
    let opened = await openTestJournal(at, { segmentBytes: 1024, disk });
    disk.failing = { open: 'too-many-open', syncDirectory: 'too-many-open' };
    const taken = await fill(at, opened, 0);
    expect([opened.journal.refusing, opened.fatal]).toEqual(['full', []]);
    expect(await opened.snapshot(journalRecordFromText('chunk'))).toMatchObject({
      ok: false,
      failure: { kind: 'too-many-open' },
    });
    // The segment is open now. Its directory sync is retried without rewriting the file.
    disk.failing = { syncDirectory: 'too-many-open' };
    at.simulation.runFor(10_000);
    const { write } = disk.counts;
    at.simulation.runFor(10_000);
    expect([disk.counts.write, opened.journal.refusing]).toEqual([write, 'full']);
    disk.failing = {};
    await at.until(() => opened.journal.refusing === undefined, 'it takes records again');
    for (const label of testRecordLabelsInRange(taken, taken + 10))
      await opened.append(journalRecordFromText(label, 100));
    await opened.close();
    opened = await openTestJournal(at);
    expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, taken + 10));
    await opened.close();
  });

  it('delays a snapshot until its directory sync succeeds', async () => {
    const at = begin(1);
    const disk = new InstrumentedDisk(at.host.disk);
    const opened = await openTestJournal(at, { disk });
    await opened.append(journalRecordFromText('r0'));
    disk.failing = { syncDirectory: 'too-many-open' };
    at.simulation.after(1000, () => {
      disk.failing = {};
    });
    expect(await opened.snapshot(journalRecordFromText('chunk'))).toMatchObject({ ok: true, position: 1 });
    expect(opened.fatal).toEqual([]);
    await opened.close();
  });
});

describe('a journal on a slow disk', () => {
  it('completes a snapshot only after all earlier records are durable', async () => {
    for (let seed = 1; seed <= 100; seed++) {
      const at = begin(seed, { latencyMsMax: 100 });
      const opened = await openTestJournal(at, { segmentBytes: 65_536 });
      let durable = 0;
      let durableThen = -1;
      for (const label of testRecordLabelsInRange(0, 5))
        opened.journal.append(journalRecordFromText(label), () => durable++);
      opened.journal.snapshot(
        () => () => undefined,
        () => {
          durableThen = durable;
        },
      );
      await at.until(() => durableThen >= 0, 'the snapshot ends');
      expect(durableThen, `seed ${seed}`).toBe(5);
    }
  });
});

describe('a journal on a full disk', () => {
  it('uses up its preallocated space, refuses appends, and resumes when space is free', async () => {
    const at = begin(1);
    let opened = await openTestJournal(at, { segmentBytes: 1024 });
    // Eight records fit into a segment, so the next one has been preallocated by now.
    await opened.append(...testRecordLabelsInRange(0, 6).map((label) => journalRecordFromText(label, 100)));
    at.simulation.runFor(100);
    at.host.setDiskFull(true);
    expect(await fill(at, opened, 6)).toBe(2 + 8);
    expect(opened.journal.refusing).toBe('full');
    expect(opened.counted('full')).toBe(1);
    at.simulation.runFor(5000);
    expect(opened.journal.append(journalRecordFromText('refused', 100), () => {})).toBe(false);
    at.host.setDiskFull(false);
    await at.until(() => opened.journal.refusing === undefined, 'it notices that there is room');
    expect([opened.counted('full'), opened.counted('room')]).toEqual([1, 1]);
    for (const label of testRecordLabelsInRange(16, 40))
      await opened.append(journalRecordFromText(label, 100));
    await opened.close();
    opened = await openTestJournal(at);
    expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 40));
    await opened.close();
  });

  it('recovers the intact records of a torn tail, without a quarantine file', async () => {
    const at = begin(1);
    let opened = await openTestJournal(at, { segmentBytes: 1024 });
    for (const label of testRecordLabelsInRange(0, 5))
      await opened.append(journalRecordFromText(label, 100));
    await opened.close();
    const [segment = ''] = await listJournalFiles(at, '.segment');
    await corruptJournalFile(at, segment, 32 + 4 * 112 + 60, new Uint8Array([1, 2, 3]));
    at.host.setDiskFull(true);
    opened = await openTestJournal(at, { onDamage: 'truncate' });
    expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 4));
    expect(await listJournalFiles(at, 'damaged')).toEqual([]);
    at.host.setDiskFull(false);
    await at.until(() => opened.counted('room') === 1, 'there is room');
    await opened.append(journalRecordFromText('later'));
    await opened.close();
    opened = await openTestJournal(at);
    expect(journalRecordsToTexts(opened.records)).toEqual([...testRecordLabelsInRange(0, 4), 'later']);
    await opened.close();
  });

  it('holds the records accepted for an unallocated segment, and refuses further ones', async () => {
    const at = begin(3);
    let opened = await openTestJournal(at, { segmentBytes: 1024 });
    at.host.setDiskFull(true);
    const told: string[] = [];
    // Eight records fit into the first segment. The journal has not yet found that the disk lacks space for
    // the next segment.
    for (const label of testRecordLabelsInRange(0, 12)) {
      expect(opened.journal.append(journalRecordFromText(label, 100), () => told.push(label))).toBe(true);
    }
    at.simulation.runFor(1000);
    expect(told).toEqual(testRecordLabelsInRange(0, 8));
    expect(opened.journal.append(journalRecordFromText('refused'), () => expect.unreachable())).toBe(false);
    expect(opened.journal.refusing).toBe('full');
    at.host.setDiskFull(false);
    await at.until(() => told.length === 12, 'what was held is durable');
    expect(told).toEqual(testRecordLabelsInRange(0, 12));
    await opened.close();
    opened = await openTestJournal(at);
    expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 12));
    await opened.close();
  });

  it('opens, replays and closes on a full disk, and fails a snapshot cleanly', async () => {
    const at = begin(2);
    let opened = await openTestJournal(at, { segmentBytes: 1024 });
    for (const label of testRecordLabelsInRange(0, 30))
      await opened.append(journalRecordFromText(label, 100));
    await opened.close();
    at.host.setDiskFull(true);
    opened = await openTestJournal(at, { segmentBytes: 1024 });
    expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 30));
    expect(await fill(at, opened, 30)).toBe(0);
    expect(await opened.snapshot(journalRecordFromText('chunk'))).toMatchObject({
      ok: false,
      failure: { kind: 'full' },
    });
    // With an empty queue, `close` does not wait for disk space.
    await opened.close();
    at.host.setDiskFull(false);
    opened = await openTestJournal(at, { segmentBytes: 1024 });
    expect(journalRecordsToTexts(opened.records)).toEqual(testRecordLabelsInRange(0, 30));
    await opened.append(journalRecordFromText('r30'));
    await opened.close();
  });
});
