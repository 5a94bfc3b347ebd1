import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import {
  claimsFolderName,
  copiedFolderName,
  dataDirLastBackupFileName,
  dataFolderEntries,
  identityFileName,
  realPathOf,
  recordsFolderName,
  restoreIdFileName,
  restoreMarkerPathOf,
} from '../../storage/data-folder/index.ts';
import type { LoadedProject } from '../project.ts';

/** A folder on this machine that is one store of a backup. */
export interface LocalStore {
  readonly name: string;
  readonly folder: string;
  /** The claimed folder that it belongs to. */
  readonly root: string;
  /** Whether an entry of the folder is data, which a backup holds and a restore replaces. */
  holds(name: string): boolean;
}

/** The store of the folder that `DATA_DIR` names. */
export const dataDirStore = 'data-dir';

/** A restore unpacks each store into this subfolder of its destination, which may be on a disk of its own. */
export const stagingFolderName = '.restored';

/** The entries that describe a store's data, and are copied with it. */
const recordEntries: readonly string[] = [identityFileName, restoreIdFileName, recordsFolderName];

export const hasData = (store: LocalStore): boolean =>
  entryNamesOf(store).some((name) => !recordEntries.includes(name));

/**
 * Returns the entry of a folder that leads to a path, or '' for the folder itself. Either may be named
 * through a symbolic link.
 */
function entryLeadingTo(folder: string, path: string): string | undefined {
  const entryOf = (outer: string, inner: string): string | undefined =>
    join(inner, sep).startsWith(join(outer, sep)) ? relative(outer, inner).split(sep)[0] : undefined;
  return entryOf(folder, path) ?? entryOf(realPathOf(folder), realPathOf(path));
}

const isWithin = (folder: string, path: string): boolean => entryLeadingTo(folder, path) !== undefined;

export function storeContains({ folder, holds }: LocalStore, path: string): boolean {
  const entry = entryLeadingTo(folder, path);
  return entry !== undefined && holds(entry);
}

export function localStoresOf(project: LoadedProject, dataDir: string | undefined): LocalStore[] {
  const { topology, dataFolder } = project;
  // The data of the platform's servers is telemetry, except for the transaction log of a gateway.
  const servers = topology.processes.flatMap(({ role, instance }) =>
    role === 'service' || role === 'gateway' ? [] : instance,
  );
  const stores = ['data', 'engines'].map(
    (name): LocalStore => ({
      name,
      folder: join(dataFolder, name),
      root: dataFolder,
      holds: (entry) => !servers.includes(entry),
    }),
  );

  if (dataDir === undefined || stores.some(({ folder }) => isWithin(folder, dataDir))) return stores;
  const holds = (entry: string): boolean => isDataIn(dataDir, entry, project);
  return [...stores, { name: dataDirStore, folder: dataDir, root: dataDir, holds }];
}

/**
 * DATA_DIR may name a folder that also has the project or its data folder, and those must not be replaced.
 */
function isDataIn(dataDir: string, entry: string, { configFile, dataFolder }: LoadedProject): boolean {
  if (recordEntries.includes(entry)) return true;
  if (isWithin(dataDir, dirname(configFile))) return /\.sqlite(-wal|-shm)?$/.test(entry);
  if (realPathOf(dataDir) === realPathOf(dataFolder)) return !dataFolderEntries.includes(entry);
  return !isWithin(join(dataDir, entry), dataFolder);
}

/** Returns the store's entries in its own folder, or in a copy of it. */
export function entryNamesOf(store: LocalStore, folder = store.folder): string[] {
  const neverData = [stagingFolderName, claimsFolderName, copiedFolderName, 'lost+found'];
  if (store.folder === store.root)
    neverData.push(basename(restoreMarkerPathOf(store.root)), dataDirLastBackupFileName);

  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.filter((name) => !neverData.includes(name) && store.holds(name)).sort();
}
