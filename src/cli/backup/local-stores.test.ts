import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { claimData, listDataClaims } from '../../storage/data-folder/index.ts';
import { dataDirStore, entryNamesOf, localStoresOf, storeContains } from './local-stores.ts';

const root = mkdtempSync(join(tmpdir(), 'holdfast-stores-'));
afterAll(() => rmSync(root, { recursive: true }));

const at = (path) => join(root, path);
mkdirSync(at('release/.holdfast/data/shop'), { recursive: true });
mkdirSync(at('volume/state'), { recursive: true });
symlinkSync('release', at('current'));
symlinkSync('volume', at('disk'));
for (const file of [
  'holdfast.config.ts',
  '.env',
  'shop.sqlite',
  '.holdfast/cluster.key',
  '.holdfast/a.sqlite',
]) {
  writeFileSync(at(`release/${file}`), '');
}
writeFileSync(at('volume/upload.png'), '');

function storesOf(project, dataFolder, dataDir) {
  const configFile = at(`${project}/holdfast.config.ts`);
  return localStoresOf(
    { topology: { processes: [] }, configFile, dataFolder: at(dataFolder) },
    at(dataDir),
  );
}

it.each([
  ['the project', 'release', 'release/.holdfast', 'current', ['shop.sqlite']],
  ['the project, which is named by a link', 'current', 'current/.holdfast', 'release', ['shop.sqlite']],
  ['the data folder', 'release', 'release/.holdfast', 'current/.holdfast', ['a.sqlite']],
  ['a folder around the data folder', 'release', 'volume/state', 'disk', ['upload.png']],
  ['a folder of another store', 'release', 'release/.holdfast', 'current/.holdfast/data/shop', undefined],
])('sees through a symbolic link between DATA_DIR and %s', (_, project, dataFolder, dataDir, entries) => {
  const store = storesOf(project, dataFolder, dataDir).find(({ name }) => name === dataDirStore);
  expect(store && entryNamesOf(store)).toEqual(entries);
});

it('finds a file in its store through a symbolic link, before the file exists', () => {
  const [data] = storesOf('release', 'release/.holdfast', 'volume');
  expect(storeContains(data, at('current/.holdfast/data/shop/backup.tgz'))).toBe(true);
  expect(storeContains(data, at('current/backup.tgz'))).toBe(false);
});

it('claims a folder that has two names', () => {
  const release = claimData(at('volume/state'), { command: 'serve', dataDir: at('disk/state') });
  expect(listDataClaims(at('disk/state'))).toMatchObject([{ command: 'serve' }]);
  release();
});
