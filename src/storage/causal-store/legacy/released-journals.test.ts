import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { extract } from 'tar';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { CausalStoreTestCluster } from '../testing/cluster.ts';

// 0.8.0 wrote these disks. r3 was cut off and removed, took writes, and rejoined after r1 and r2 had
// collected a delete. It resubmitted one write and quarantined another. Never rewrite them.
const archive = join(import.meta.dirname, '../testdata/0.8.0.tgz');
const values = { contested: '"second"', kept: '"first"', resubmitted: '"late"' };
const tokenBeforeRejoin = 'AQEAAamUOgX7MVhxBw';
const quarantineFile = 'quarantine-040f6200f1ca5e8c.jsonl';
const names = ['r1', 'r2', 'r3'];

let extracted = '';

beforeAll(async () => {
  extracted = await mkdtemp(join(tmpdir(), 'holdfast-kvs-'));
  await extract({ file: archive, cwd: extracted, preserveOwner: false });
});

afterAll(() => rm(extracted, { recursive: true }));

/** Runs the simulation until the disk has completed an operation. */
function complete(cluster, operation) {
  const outcomes = [];
  operation((outcome) => outcomes.push(outcome));
  cluster.until(() => outcomes.length > 0, 'the disk responds');

  const [outcome] = outcomes;
  expect(outcome.ok).toBe(true);
  return outcome.value;
}

async function fillDisk(cluster, name, source) {
  const { disk } = cluster.host(name);
  const entries = await readdir(source, { recursive: true, withFileTypes: true });

  for (const entry of entries.filter((each) => each.isFile())) {
    const sourcePath = join(entry.parentPath, entry.name);
    const path = `/data/${relative(source, sourcePath)}`;
    const bytes = await readFile(sourcePath);

    complete(cluster, (done) => disk.makeDirectory(dirname(path), done));
    const file = complete(cluster, (done) => disk.open(path, { create: true }, done));
    complete(cluster, (done) => file.write(0, bytes, done));
    complete(cluster, (done) => file.close(done));
  }
}

/** Starts a replica on each of the given disks of the archive. */
async function startOn(folders) {
  const cluster = new CausalStoreTestCluster(0);
  for (const [name, folder] of Object.entries(folders))
    await fillDisk(cluster, name, join(extracted, folder));
  for (const name of Object.keys(folders)) cluster.boot(name, names);
  cluster.runFor(10_000);
  return cluster;
}

function valuesAt(cluster, name) {
  const { keys } = cluster.store(name).page('', undefined, 100);
  return Object.fromEntries(keys.map((key) => [key, cluster.get(name, key, tokenBeforeRejoin).value]));
}

function quarantineOf(cluster) {
  const { disk } = cluster.host('r3');
  if (!complete(cluster, (done) => disk.list('/data', done)).includes(quarantineFile)) return undefined;

  const file = complete(cluster, (done) => disk.open(`/data/${quarantineFile}`, { create: false }, done));
  const bytes = complete(cluster, (done) => file.read(0, 1_000, done));
  complete(cluster, (done) => file.close(done));
  return Buffer.from(bytes).toString();
}

it.each(names)('opens the journal that 0.8.0 wrote at %s, with its values and tokens', async (name) => {
  const cluster = await startOn({ [name]: name });

  expect(valuesAt(cluster, name)).toEqual(values);
  expect(cluster.store(name).members).toBe(3);
});

it.each(['r2', 'r2-old-copy'])('continues the store of 0.8.0 with the disk %s', async (r2) => {
  const cluster = await startOn({ r1: 'r1', r2, r3: 'r3' });

  for (const name of names) expect(valuesAt(cluster, name)).toEqual(values);
  expect(cluster.put('r3', 'new', 1, tokenBeforeRejoin, 3)).toMatchObject({ isReplicated: true });
  expect(JSON.parse(quarantineOf(cluster))).toMatchObject({ key: 'quarantined', value: '"early"' });
});

it('writes a quarantine file that 0.8.0 had yet to write, and does so only once', async () => {
  const cluster = await startOn({ r3: 'r3-just-rejoined' });
  expect(valuesAt(cluster, 'r3')).toEqual(values);
  expect(quarantineOf(cluster)).toBe(await readFile(join(extracted, 'r3', quarantineFile), 'utf8'));

  complete(cluster, (done) => cluster.host('r3').disk.remove(`/data/${quarantineFile}`, done));
  cluster.host('r3').crash('process');
  cluster.restart('r3');
  cluster.runFor(1_000);

  expect(quarantineOf(cluster)).toBeUndefined();
});
