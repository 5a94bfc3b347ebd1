import { readdirSync } from 'node:fs';
import { mkdir, mkdtemp, open, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { writeBackupArchive } from './archive.ts';
import { readFolderTree } from './files.ts';
import { checkSameData } from './same-data.ts';
import { verifyBackupArchive } from './verify.ts';

/** The replicas of two logs, as releases wrote them. Those of the toy store have no snapshot. */
const orders = ['systems/toystore/testdata/0.11.0.tgz', 'order-1'];
const otherOrders = ['systems/toystore/testdata/0.11.0.tgz', 'order-2'];
const tally = ['src/application/replicas/testdata/0.11.0.tgz', 'replica-1'];
const noLog = ['systems/toystore/testdata/0.11.0.tgz', 'catalog'];

/** Writes and reads an archive. Each key of `replicas` is a folder, which begins with its store. */
async function archiveOf(services, replicas, kind = 'up') {
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-stored-logs-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [place, [fixture, replica]] of Object.entries(replicas)) {
    const cwd = join(folder, place);
    await mkdir(cwd, { recursive: true });
    const file = join(import.meta.dirname, '../../..', fixture);
    await extract({ file, cwd, maxDecompressionRatio: 10_000, preserveOwner: false }, [replica]);
  }

  const stores = await readdir(folder);
  const manifest = { kind, project: 'shop', services, createdAt: new Date().toISOString(), stores };
  await using file = await open(join(folder, 'archive.tgz'), 'w+');
  await writeBackupArchive(file, manifest, (store) =>
    readFolderTree(join(folder, store), readdirSync(join(folder, store))),
  );
  return await verifyBackupArchive(file, 'archive.tgz');
}

it.each([
  ['up', 'data/counter-1'],
  ['up', 'data/counter'],
  ['up', 'data-dir'],
  ['compose', 'counter-1'],
])(
  'a log that began anew does not replace the backup of the former one, under %s in %s',
  async (kind, place) => {
    const former = await archiveOf(['counter'], { [place]: tally }, kind);
    const next = await archiveOf(['counter'], { [place]: orders }, kind);

    expect(former.logs).toContainEqual(expect.objectContaining({ id: '4e9746e25345' }));
    expect(() => checkSameData('nightly.tgz', former, next)).toThrow(
      /another replicated log of counter.*restore/,
    );
    expect(() => checkSameData('nightly.tgz', next, next)).not.toThrow();
  },
);

it.each([
  ['a replica is replaced', ['counter'], { 'data/counter-1': noLog, 'data/counter-2': otherOrders }],
  ['a replica is added', ['counter'], { 'data/counter-1': orders, 'data/counter-2': otherOrders }],
  ['a service is new', ['counter', 'tally'], { 'data/counter-1': orders, 'data/tally-1': tally }],
  ['a service is removed', ['notes'], { 'data/counter-1': tally }],
])('a backup replaces the former one after %s', async (_what, services, replicas) => {
  const former = await archiveOf(['counter'], { 'data/counter-1': orders });
  const next = await archiveOf(services, replicas);
  expect(() => checkSameData('nightly.tgz', former, next)).not.toThrow();
});
