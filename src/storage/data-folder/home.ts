import { join, resolve, sep } from 'node:path';
import { realPathOf } from './real-path.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** Where services keep their data, and the records about it. */
export interface DataHome {
  /** The folder of the `holdfast` command. Without a `dataDir`, the data is in its subfolder `data`. */
  readonly dataFolder: string;
  readonly dataDir?: string | undefined;
}

/** Returns the folder in which the environment tells `serve` and `run` to keep their data, if any. */
export function dataDirOf(variables: Variables, from: string): string | undefined {
  const given = variables.HOLDFAST_DATA?.trim() || variables.DATA_DIR?.trim();
  return given && given !== ':memory:' ? resolve(from, given) : undefined;
}

/** A `dataDir` inside the data folder's `data` is only a part of that. */
export function dataHomeAt(dataFolder: string, dataDir: string | undefined): DataHome {
  const data = join(realPathOf(dataFolder), 'data', sep);
  const isSeparate = dataDir !== undefined && !join(realPathOf(dataDir), sep).startsWith(data);
  return isSeparate ? { dataFolder, dataDir } : { dataFolder };
}

/** Returns the home of the service with these variables, or undefined if it has no folder, as in a test. */
export function dataHomeOf(variables: Variables): DataHome | undefined {
  const { HOLDFAST_DATA_FOLDER: dataFolder, HOLDFAST_SERVICE_DATA: shared } = variables;
  if (!dataFolder) return undefined;
  return dataHomeAt(dataFolder, shared ? resolve(shared) : dataDirOf(variables, '.'));
}

export const isInDataFolder = ({ dataFolder, dataDir = dataFolder }: DataHome): boolean =>
  dataDir === dataFolder || realPathOf(dataDir) === realPathOf(dataFolder);

/** The file in the data folder that has the time of the last backup, for services and monitoring. */
export const lastBackupFileName = 'last-backup';

/** The same file in a `DATA_DIR`, which in a container is the only folder that can be written and lasts. */
export const dataDirLastBackupFileName = '.last-backup';

/** The folder, beside the data, into which `db copy` moves the SQLite files. Backups leave it out. */
export const copiedFolderName = '.copied';

/** What the commands keep in the data folder. */
export const dataFolderEntries: readonly string[] = [
  'data',
  'engines',
  'experiment.open',
  'last-places',
  'logs',
  'places',
  'postgres',
  'reset',
  'cluster.key',
  'up.json',
  lastBackupFileName,
];
