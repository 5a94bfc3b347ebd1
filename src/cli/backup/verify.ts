/** Reads a whole archive, and notes what a backup or a restore has to know about its contents. */

import type { FileHandle } from 'node:fs/promises';
import { posix } from 'node:path';
import * as consumers from 'node:stream/consumers';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import {
  type DatabaseRecord,
  type DataIdentity,
  decodeDatabaseRecord,
  identityFileName,
  recordsFolderName,
  type StoredDatabaseRecord,
} from '../../storage/data-folder/index.ts';
import { ArchiveRefusal, type BackupManifest, dumpStore, readBackupArchive } from './archive.ts';
import { isLogJournalFile, readStoredLog, type StoredLog } from './stored-logs.ts';

export interface VerifiedBackupManifest extends BackupManifest {
  /** The major version of PostgreSQL, if the archive contains a PostgreSQL base backup. */
  readonly postgresVersion: string | undefined;
  /** The identity of the data in each store that has one. */
  readonly identities: ReadonlyMap<string, DataIdentity>;
  /** The stores of files that have more than hidden ones. */
  readonly filledStores: ReadonlySet<string>;
  /** Whether any file is data of a service, and not only a secret, a record or a database of the platform. */
  readonly hasServiceData: boolean;
  readonly logs: readonly StoredLog[];
  /** The record of each service's database. That of a DATA_DIR hides that of the data folder. */
  readonly records: ReadonlyMap<string, DatabaseRecord>;
  /** The names of the `.sqlite` files, which are those of their services unless a variable names another. */
  readonly sqliteNames: ReadonlySet<string>;
}

/** Throws `invalid_argument` with a sentence about `name` unless it is intact. */
export async function verifyBackupArchive(file: FileHandle, name: string): Promise<VerifiedBackupManifest> {
  let postgresVersion: string | undefined;
  const identities = new Map<string, DataIdentity>();
  const filledStores = new Set<string>();
  const logs: StoredLog[] = [];
  const storedRecords: Record<string, StoredDatabaseRecord> = {};
  const sqliteNames = new Set<string>();
  let hasServiceData = false;
  try {
    const manifest = await readBackupArchive(file, async (store, stored) => {
      for await (const { path, body } of stored) {
        if (!path.startsWith('.') && store !== dumpStore) filledStores.add(store);
        if (body === undefined) continue;
        hasServiceData ||= isServiceData(store, path);
        if (path.endsWith('.sqlite')) sqliteNames.add(posix.basename(path, '.sqlite'));

        if (path === 'PG_VERSION') postgresVersion = (await consumers.text(body)).trim();
        else if (path === identityFileName)
          identities.set(store, (await consumers.json(body)) as DataIdentity);
        else if (isPostgresControlFile(store, path))
          identities.set(store, postgresIdentityOf(await consumers.buffer(body)));
        else if (isRecordFile(path)) Object.assign(storedRecords, await readRecord(path, body));
        else if (isLogJournalFile(path)) logs.push(...(await readStoredLog(store, path, body)));
        else for await (const _ of body);
      }
    });
    const stored = Object.entries({ ...manifest.places, ...storedRecords });
    const records = new Map(stored.map(([service, record]) => [service, decodeDatabaseRecord(record)]));
    const contents = {
      postgresVersion,
      identities,
      filledStores,
      hasServiceData,
      logs,
      records,
      sqliteNames,
    };
    return { ...manifest, ...contents };
  } catch (error) {
    const isCut = (error as NodeJS.ErrnoException).code === 'Z_BUF_ERROR';
    const damage = isCut ? 'is truncated' : `is corrupt (${describeError(error)})`;
    const problem = error instanceof ArchiveRefusal ? error.message : damage;
    throw new HoldfastError('invalid_argument', `${name} ${problem}.`);
  }
}

/** The revocations of the gateway and of `serve` mean nothing without the services' users. */
const isServiceData = (store: string, path: string): boolean =>
  store !== 'secrets' && !path.startsWith('.') && !/(^|\/)(gateway|holdfast)\.sqlite[^/]*$/.test(path);

/** A name with a dot is the draft of a record. */
const isRecordFile = (path: string): boolean =>
  posix.dirname(path) === recordsFolderName && !posix.basename(path).includes('.');

/** A record that cannot be read counts as none, as in a data folder. */
const readRecord = (path: string, body: AsyncIterable<Uint8Array>): Promise<object> =>
  consumers.json(body).then(
    (record) => ({ [posix.basename(path)]: record }),
    () => ({}),
  );

/** The store `engines` has a folder for each server of one cluster. */
const isPostgresControlFile = (store: string, path: string): boolean =>
  store === 'engines' ? path.endsWith('/global/pg_control') : path === 'global/pg_control';

/** The control file begins with the identifier that `initdb` gave the cluster. */
const postgresIdentityOf = (control: Buffer): DataIdentity => ({
  id: control.toString('hex', 0, 8),
  isInherited: false,
});
