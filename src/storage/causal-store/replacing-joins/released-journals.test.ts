import { expect, it } from 'vitest';
import { CausalStoreTestCluster } from '../testing/cluster.ts';
import { completeOnDisk, fillDisk, readReleasedDisks } from '../testing/released-disks.ts';

// 0.8.0 wrote these disks. r3 was cut off and removed, took writes, and rejoined after r1 and r2 had
// collected a delete. It resubmitted one write and quarantined another. Never rewrite them.
const disks = await readReleasedDisks('0.8.0');
const values = { contested: '"second"', kept: '"first"', resubmitted: '"late"' };
const tokenBeforeRejoin = 'AQEAAamUOgX7MVhxBw';
const quarantineFile = 'quarantine-040f6200f1ca5e8c.jsonl';
const names = ['r1', 'r2', 'r3'];

/** Starts a replica on each of the given disks of the archive. */
function startOn(folders) {
  const cluster = new CausalStoreTestCluster(0);
  for (const [name, folder] of Object.entries(folders)) fillDisk(cluster, name, disks[folder]);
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
  if (!completeOnDisk(cluster, (done) => disk.list('/data', done)).includes(quarantineFile))
    return undefined;

  const file = completeOnDisk(cluster, (done) =>
    disk.open(`/data/${quarantineFile}`, { create: false }, done),
  );
  const bytes = completeOnDisk(cluster, (done) => file.read(0, 1_000, done));
  completeOnDisk(cluster, (done) => file.close(done));
  return Buffer.from(bytes).toString();
}

it.each(names)('opens the journal that 0.8.0 wrote at %s, with its values and tokens', (name) => {
  const cluster = startOn({ [name]: name });

  expect(valuesAt(cluster, name)).toEqual(values);
  expect(cluster.store(name).members).toBe(3);
});

it.each(['r2', 'r2-old-copy'])('continues the store of 0.8.0 with the disk %s', (r2) => {
  const cluster = startOn({ r1: 'r1', r2, r3: 'r3' });

  for (const name of names) expect(valuesAt(cluster, name)).toEqual(values);
  expect(cluster.put('r3', 'new', 1, tokenBeforeRejoin, 3)).toMatchObject({ isReplicated: true });
  expect(JSON.parse(quarantineOf(cluster))).toMatchObject({ key: 'quarantined', value: '"early"' });
});

it('writes a quarantine file that 0.8.0 had yet to write, and does so only once', () => {
  const cluster = startOn({ r3: 'r3-just-rejoined' });
  expect(valuesAt(cluster, 'r3')).toEqual(values);
  expect(quarantineOf(cluster)).toBe(disks.r3.get(`/data/${quarantineFile}`).toString());

  completeOnDisk(cluster, (done) => cluster.host('r3').disk.remove(`/data/${quarantineFile}`, done));
  cluster.host('r3').crash('process');
  cluster.restart('r3');
  cluster.runFor(1_000);

  expect(quarantineOf(cluster)).toBeUndefined();
});
