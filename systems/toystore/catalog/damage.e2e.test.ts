import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { CatalogProcess } from './testing/catalog-process.ts';

const running: CatalogProcess[] = [];

afterEach(async () => {
  for (const each of running.splice(0)) await each.remove();
});

async function started(env: Readonly<Record<string, string>> = {}): Promise<CatalogProcess> {
  const catalog = await CatalogProcess.start({ env });
  running.push(catalog);
  return catalog;
}

/** Makes three purchases, kills the catalog and corrupts one byte of the entry with this id. */
async function spoilt(id: string): Promise<string> {
  const catalog = await started();
  for (const each of ['first', 'second', 'third']) await catalog.take(each, 'Tux', 1);
  await catalog.kill();
  const journal = path.join(catalog.folder, 'data/journal');
  const [segment = ''] = (await readdir(journal)).filter((file) => file.endsWith('.segment'));
  const bytes = await readFile(path.join(journal, segment));
  const at = bytes.indexOf(id);
  bytes[at] = (bytes[at] as number) ^ 1;
  await writeFile(path.join(journal, segment), bytes);
  return path.join(catalog.folder, 'data');
}

it('discards a torn last journal entry and logs an error', async () => {
  const catalog = await started({ DATA_DIR: await spoilt('third') });
  await catalog.line(/ERROR .*status=damaged .*compare what GET \/ledger says/);
  expect(await catalog.left('Tux')).toBe(98);
  expect((await catalog.take('third', 'Tux', 1)).status).toBe(200);
  await catalog.kill();
  await catalog.start();
  expect(catalog.lines.join('\n')).not.toContain('damaged');
  expect(await catalog.left('Tux')).toBe(97);
});

it('refuses to start after losing acknowledged purchases until ACCEPT_LOSS is set', async () => {
  const DATA_DIR = await spoilt('second');
  await expect(started({ DATA_DIR })).rejects.toThrow(/Bring the folder back from a copy; or start once/);
  const catalog = await started({ DATA_DIR, ACCEPT_LOSS: 'on' });
  await catalog.line(/ERROR .*status=damaged /);
  expect(await catalog.left('Tux')).toBe(99);
});
