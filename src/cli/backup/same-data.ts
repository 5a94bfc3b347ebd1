import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { describeError } from '../../foundation/std/index.ts';
import { commandError } from '../invocation.ts';
import { serviceWithNewLog } from './stored-logs.ts';
import { type VerifiedBackupManifest, verifyBackupArchive } from './verify.ts';

const remedy = 'move that file away, or choose another name.';

/** Reads the archive that a backup is about to replace. An empty file, as `mktemp` makes, is no archive. */
export async function readReplacedArchive(file: string): Promise<VerifiedBackupManifest | undefined> {
  if (statSync(file).size === 0) return undefined;

  const handle = await open(file);
  try {
    return await verifyBackupArchive(handle, file);
  } catch (error) {
    throw commandError(`${describeError(error)} It may be your only copy of something, so ${remedy}`);
  } finally {
    await handle.close();
  }
}

/** Throws unless `next` is a later state of all the data in `replaced`. */
export function checkSameData(
  file: string,
  replaced: VerifiedBackupManifest,
  next: VerifiedBackupManifest,
): void {
  const refusal = (
    what: string,
    advice = `If your data was lost, restore that backup, or else ${remedy}`,
  ): Error => commandError(`${file} is a backup of ${what}, made at ${replaced.createdAt}. ${advice}`);
  const once = (cause: string): string =>
    `${cause} If you intend that, move that file away once. If your data was lost, restore that backup.`;
  if (replaced.kind !== next.kind) throw refusal('other data');

  const dropped = servicesWithDroppedDump(replaced, next);
  if (dropped.length > 0) {
    const cause = dropped.some((service) => isOnPostgres(next, service))
      ? 'A backup that leaves PostgreSQL out does not replace it.'
      : 'That data is no longer in use, so this backup lacks it.';
    throw refusal(`the PostgreSQL data of ${dropped.join(', ')}`, once(cause));
  }

  const moved = next.kind === 'up' ? servicesMovedSince(replaced, next) : [];
  const beforeMove = `${moved.join(', ')} from before the move to PostgreSQL`;
  if (moved.some((service) => !dumpedServicesOf(next).includes(service)))
    throw refusal(beforeMove, once('A backup that leaves PostgreSQL out does not replace it.'));

  if (!hasSameStores(replaced, next, moved.length > 0)) {
    if (isDumpWithoutRecords(replaced) && isDumpWithoutRecords(next)) {
      throw refusal(
        'a database that may have had other data',
        'No service has started in this folder, so no record tells. Give each backup a name of its own.',
      );
    }

    const cause = 'The data has had a new identity since, as after db accept, or after db copy of 0.12.0.';
    throw moved.length > 0 ? refusal(beforeMove, once(cause)) : refusal('other data');
  }

  const service = serviceWithNewLog(replaced, next);
  if (service !== undefined) throw refusal(`other data, with another replicated log of ${service}`);
}

const dumpedServicesOf = ({ databases = [] }: VerifiedBackupManifest): string[] =>
  databases.flatMap(({ services }) => services);

/** A machine that only makes backups writes such archives. */
const isDumpWithoutRecords = (manifest: VerifiedBackupManifest): boolean =>
  dumpedServicesOf(manifest).length > 0 && manifest.records.size === 0;

function isOnPostgres({ records }: VerifiedBackupManifest, service: string): boolean {
  const record = records.get(service);
  return record !== undefined && 'database' in record.location;
}

/** A service that has left the config does not count while its neighbours are dumped. */
function servicesWithDroppedDump(replaced: VerifiedBackupManifest, next: VerifiedBackupManifest): string[] {
  const dumped = dumpedServicesOf(next);
  return dumpedServicesOf(replaced).filter(
    (service) => dumped.length === 0 || (next.services.includes(service) && !dumped.includes(service)),
  );
}

/** Returns the services that `replaced` has in SQLite, and that are on PostgreSQL now. */
function servicesMovedSince(replaced: VerifiedBackupManifest, next: VerifiedBackupManifest): string[] {
  return next.services.filter((service) => {
    const wasOnSqlite = replaced.records.has(service)
      ? !isOnPostgres(replaced, service)
      : replaced.sqliteNames.has(service);
    return wasOnSqlite && isOnPostgres(next, service);
  });
}

function hasSameStores(
  replaced: VerifiedBackupManifest,
  next: VerifiedBackupManifest,
  hasMoved: boolean,
): boolean {
  // The identity of a dump is in a store that may have nothing else.
  const identified = dumpedServicesOf(replaced).length > 0 ? replaced.identities.keys() : [];
  // A Compose stack has a store for each instance, and its instances may change.
  const stores = [...replaced.filledStores, ...identified].filter(
    (store) => next.kind === 'up' || next.stores.includes(store),
  );

  return stores.every((store) => {
    const isEmptied = replaced.filledStores.has(store) && !next.filledStores.has(store);
    const now = next.identities.get(store);
    // A move takes the SQLite files out of their store, and leaves its identity.
    if (isEmptied && (!hasMoved || now === undefined)) return false;

    const before = replaced.identities.get(store);
    if (before !== undefined) return before.id === now?.id;
    return replaced.project === next.project && now?.isInherited !== false;
  });
}
