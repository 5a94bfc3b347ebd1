import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { extract } from 'tar';
import type { DiskFile, DiskOutcome } from '../../../foundation/host/index.ts';
import type { CausalStoreTestCluster } from './cluster.ts';

/** The files of replicas' disks, by the disk's name and then by path. */
export type ReleasedDisks = Readonly<Record<string, ReadonlyMap<string, Uint8Array>>>;

/** Reads the disks that a release wrote, from its archive in `testdata`. */
export async function readReleasedDisks(release: string): Promise<ReleasedDisks> {
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-kvs-'));
  const archive = join(import.meta.dirname, `../testdata/${release}.tgz`);
  await extract({ file: archive, cwd: folder, preserveOwner: false });

  const disks: Record<string, Map<string, Uint8Array>> = {};
  for (const name of await readdir(folder)) disks[name] = await readFiles(join(folder, name));
  await rm(folder, { recursive: true });
  return disks;
}

async function readFiles(folder: string): Promise<Map<string, Uint8Array>> {
  const files = new Map<string, Uint8Array>();
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile()) files.set(`/data/${relative(folder, path)}`, await readFile(path));
  }
  return files;
}

/** Writes the files to the disk of a simulated host. */
export function fillDisk(
  cluster: CausalStoreTestCluster,
  name: string,
  files: ReadonlyMap<string, Uint8Array>,
): void {
  const { disk } = cluster.host(name);
  for (const [path, bytes] of files) {
    completeOnDisk(cluster, (done) => disk.makeDirectory(dirname(path), done));
    const file = completeOnDisk<DiskFile>(cluster, (done) => disk.open(path, { create: true }, done));
    completeOnDisk(cluster, (done) => file.write(0, bytes, done));
    completeOnDisk(cluster, (done) => file.close(done));
  }
}

/** Runs the simulation until a disk has completed an operation, which must succeed. */
export function completeOnDisk<Value>(
  cluster: CausalStoreTestCluster,
  operation: (done: (outcome: DiskOutcome<Value>) => void) => void,
): Value {
  const outcomes: DiskOutcome<Value>[] = [];
  operation((outcome) => outcomes.push(outcome));
  cluster.until(() => outcomes.length > 0, 'the disk responds');

  const [outcome] = outcomes;
  if (outcome?.ok !== true) throw new Error(`The disk has failed: ${JSON.stringify(outcome)}`);
  return outcome.value;
}
