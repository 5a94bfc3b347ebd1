/** What a process remembers of its data's folder, so that it can say how to rescue that after a deletion. */

import { type Dirent, opendirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { recordsFolderOf } from './database-records.ts';
import { type DataHome, dataFolderEntries, isInDataFolder } from './home.ts';
import { identityFileName, identityFolderOf, restoreIdFileName } from './identity.ts';

/** A folder of uploads can have millions. */
const entriesListedMax = 200;

export interface DataInventory {
  /** The folder that has both the data and the records. */
  readonly root: string;
  /** The contents of the identity and of the records of databases, by path. */
  readonly records: ReadonlyMap<string, Buffer>;
  /** The paths of the data, down to the entries of each service's folder. */
  readonly entries: readonly string[];
}

export function takeInventory(home: DataHome): DataInventory {
  const data = identityFolderOf(home);
  const recordsFolder = recordsFolderOf(home);

  const recordFiles = [
    ...[identityFileName, restoreIdFileName].map((name) => join(data, name)),
    ...entriesOf(recordsFolder).map(({ name }) => join(recordsFolder, name)),
  ];
  const records = new Map(recordFiles.flatMap((file) => contentsOf(file).map((bytes) => [file, bytes])));

  const notData = home.dataDir !== undefined && isInDataFolder(home) ? dataFolderEntries : [];
  const entries = entriesOf(data)
    .filter(({ name }) => !notData.includes(name))
    .flatMap((entry) => (entry.isDirectory() ? entriesOf(join(data, entry.name)) : entry))
    .map(({ parentPath, name }) => join(parentPath, name));
  return { root: home.dataDir ?? home.dataFolder, records, entries };
}

/** Leaves out hidden entries. A folder that cannot be read has none. */
function entriesOf(path: string): Dirent[] {
  const entries: Dirent[] = [];
  try {
    using folder = opendirSync(path);
    for (let entry = folder.readSync(); entry !== null; entry = folder.readSync()) {
      if (entries.push(entry) === entriesListedMax) break;
    }
  } catch {
    return [];
  }
  return entries.filter(({ name }) => !name.startsWith('.'));
}

function contentsOf(file: string): Buffer[] {
  try {
    return [readFileSync(file)];
  } catch {
    return [];
  }
}
