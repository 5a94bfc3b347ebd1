import { appendFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { mayMount, SmallDisk } from '../../application/service/testing/index.ts';
import type { DrillReport } from '../../operations/control/index.ts';
import { writeDrillReport } from './report.ts';

const report: DrillReport = {
  ...{ drill: 'kill', summary: 'kill -9', system: 'shop', startedAt: '2026-01-01T00:00:00.000Z' },
  ...{ durationS: 10, ok: true, operations: 1, errors: 0, firstErrors: [], longestStallMs: 5 },
  ...{ checks: [], steps: [], figures: [] },
};

it.runIf(mayMount)('removes the old report when a full disk rejects the new one', async () => {
  const disk = new SmallDisk(1);
  onTestFinished(() => disk.remove());
  const page = await writeDrillReport(disk.folder, report);
  const reports = join(disk.folder, 'drills');
  expect(readdirSync(reports).toSorted()).toEqual(['shop-kill.html', 'shop-kill.json']);
  expect(page).toBe(join(reports, 'shop-kill.html'));
  expect(() => {
    for (;;) appendFileSync(join(disk.folder, 'filler'), 'x'.repeat(4096));
  }).toThrow('ENOSPC');
  await expect(writeDrillReport(disk.folder, report)).rejects.toThrow('ENOSPC');
  expect(readdirSync(reports)).toEqual([]);
});
