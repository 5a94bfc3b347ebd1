import { chmodSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

/** The drills that interrupt a two-phase commit, on the barbershop's account deletion. */

const timeout = 10 * 60_000;
const kills = ['coordinator-kill', 'participant-kill', 'transaction-kill-all'];

async function start(...flags: string[]): Promise<TestFolder> {
  const folder = new TestFolder(systemConfigText('barbershop'));
  onTestFinished(() => folder.close(), 60_000);
  // When the test runs as root, this lets the database servers run as the user postgres.
  chmodSync(folder.path, 0o755);
  await folder.start(['up', '--no-demo', ...flags]).sees(/All \d+ are ready/, 180_000);
  return folder;
}

it.each([
  ['SQLite', [], kills],
  ['PostgreSQL', ['--engines'], ['transaction-failover']],
])('deletions are atomic on %s', { timeout }, async (_engine, flags, drills) => {
  const folder = await start(...flags);
  for (const drill of drills) {
    const { code, out, err } = await folder.run('drill', drill);
    console.log(out);
    expect(code, out + err).toBe(0);
    expect(out).toMatch(/released within.*all-or-nothing +kept.*atomic-visibility +kept/s);
  }
});

it.each([
  ['SQLite', [], kills],
  ['PostgreSQL', ['--engines'], ['transaction-failover']],
])(
  'every drill finds a participant that commits at prepare, on %s',
  { timeout },
  async (_engine, flags, drills) => {
    const folder = await start('--break', 'early-commit', ...flags);
    for (const drill of drills) {
      const { code, out } = await folder.run('drill', drill);
      console.log(out);
      expect(code, out).toBe(1);
      expect(out).toMatch(/all-or-nothing +BROKEN.*atomic-visibility +BROKEN/s);
    }
  },
);
