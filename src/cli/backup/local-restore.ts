import { randomUUID } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { must } from '../../foundation/std/index.ts';
import {
  type DataHome,
  isSqliteFileInUse,
  readDatabaseRecord,
  restoreIdFileName,
  restoreMarkerPathOf,
  writeDatabaseRecord,
} from '../../storage/data-folder/index.ts';
import { commandError } from '../invocation.ts';
import type { BackupStoreReader } from './archive.ts';
import { syncFolder, writeFolderTree } from './files.ts';
import { entryNamesOf, type LocalStore, stagingFolderName } from './local-stores.ts';
import type { RestoredDatabases } from './site.ts';

const pathsIn = (store: LocalStore): string[] =>
  entryNamesOf(store).map((name) => join(store.folder, name));

/** Throws if the data of these stores cannot be replaced now. */
export function checkReplaceable(stores: readonly LocalStore[]): void {
  const paths = stores.flatMap(pathsIn);
  const mounted = paths.find((path) => lstatSync(path).dev !== statSync(dirname(path)).dev);
  if (mounted !== undefined) throw commandError(`${mounted} is a mount point, which cannot be replaced.`);

  // Scripts and releases up to 0.4.0 claim nothing, so SQLite is asked too.
  const open = paths
    .flatMap(withDescendants)
    .flatMap((path) => (path.endsWith('-shm') ? path.slice(0, -'-shm'.length) : []))
    .find((file) => existsSync(file) && isSqliteFileInUse(file));
  if (open !== undefined) throw commandError(`Another program is using ${open}. Stop it first.`);
}

function withDescendants(path: string): string[] {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
  return readdirSync(path, { recursive: true, encoding: 'utf8' }).map((name) => join(path, name));
}

/** Replaces the data. The old data is deleted only once all of the new data is on the disk. */
export async function replaceLocalStores(
  stores: readonly LocalStore[],
  read: (reader: BackupStoreReader) => Promise<unknown>,
  replaceRecords: () => void,
): Promise<void> {
  const stagedOf = ({ folder }: LocalStore): string => join(folder, stagingFolderName);
  const remove = (path: string): void => rmSync(path, { recursive: true, force: true });
  const roots = new Set(stores.map(({ root }) => root));

  try {
    for (const store of stores) {
      mkdirSync(store.folder, { recursive: true });
      remove(stagedOf(store));
      mkdirSync(stagedOf(store), { mode: 0o700 });
    }
    await read((name, entries) => {
      const store = stores.find((each) => each.name === name);
      return writeFolderTree(stagedOf(must(store, 'a store of the archive')), entries);
    });
    for (const store of stores.filter(({ name }) => name !== 'engines'))
      writeFileSync(join(stagedOf(store), restoreIdFileName), randomUUID(), { flush: true });
    checkReplaceable(stores);

    for (const root of roots) {
      writeFileSync(restoreMarkerPathOf(root), '');
      await syncFolder(root);
    }
    for (const store of stores) {
      for (const path of pathsIn(store)) remove(path);
      for (const name of entryNamesOf(store, stagedOf(store))) {
        renameSync(join(stagedOf(store), name), join(store.folder, name));
      }
      await syncFolder(store.folder);
    }
    replaceRecords();
    for (const root of roots) {
      rmSync(restoreMarkerPathOf(root));
      await syncFolder(root);
    }
  } finally {
    for (const store of stores) remove(stagedOf(store));
  }
}

/** Points the restored records at the databases that have got the dumps, and away from the former ones. */
export function recordRestoredDatabases(homes: readonly DataHome[], databases: RestoredDatabases): void {
  const { restoreId, locations, servicesWithTables } = databases;
  for (const [service, location] of locations) {
    // A backup from another machine has no records. A service without tables may have no database at all.
    const recorded = homes.find((each) => readDatabaseRecord(each, service) !== undefined);
    const home = recorded ?? (servicesWithTables.has(service) ? homes[0] : undefined);
    if (home === undefined) continue;

    const hasStarted = readDatabaseRecord(home, service)?.state !== 'accepted';
    const record = hasStarted
      ? ({ state: 'in use', restoreId } as const)
      : ({ state: 'accepted' } as const);
    writeDatabaseRecord(home, service, { ...record, location });
  }
}
