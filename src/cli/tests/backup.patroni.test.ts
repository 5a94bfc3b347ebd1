import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { BackupTestProject } from '../testing/backup-project.ts';
import { waitForPostgresPrimary } from '../testing/patroni.ts';

const first = new BackupTestProject();
const second = new BackupTestProject();
afterEach(() => Promise.all([first.close(), second.close()]));

// It starts the engines twice, so its timeout for hangs is more than twice the default.
it('backs up the running engines, and restores them in another folder', async () => {
  await first.up(['--engines']);
  const source = await first.client('source');
  expect(await source.add(1)).toBe(true);
  expect(await first.run('backup', 'a.tgz')).toMatchObject({ code: 0, err: '' });
  await waitForPostgresPrimary(first);
  expect(await source.add(2)).toBe(true);
  await first.run('down');

  const { out } = await second.run('restore', join(first.path, 'a.tgz'));
  expect(out).toContain('Start it with: npx holdfast up --engines');
  await second.up(['--engines']);
  const restored = await second.client('source');
  expect(await restored.add(3)).toBe(true);
  expect(await restored.list()).toEqual([1, 3]);
}, 600_000);
