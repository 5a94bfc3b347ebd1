import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { describeError } from '../../foundation/std/index.ts';
import { commandError } from '../invocation.ts';
import { type VerifiedBackupManifest, verifyBackupArchive } from './archive.ts';
import { serviceWithNewLog } from './stored-logs.ts';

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
  // A Compose stack has a store for each instance, and its instances may change.
  const stores = [...replaced.filledStores].filter(
    (store) => next.kind === 'up' || next.stores.includes(store),
  );

  const isSame = (store: string): boolean => {
    if (!next.filledStores.has(store)) return false;

    const before = replaced.identities.get(store);
    const now = next.identities.get(store);
    if (before !== undefined) return before.id === now?.id;
    return replaced.project === next.project && now?.isInherited !== false;
  };
  const refusal = (what: string): Error =>
    commandError(
      `${file} is a backup of ${what}, made at ${replaced.createdAt}. ` +
        `If your data was lost, restore that backup, or else ${remedy}`,
    );
  if (replaced.kind !== next.kind || !stores.every(isSame)) throw refusal('other data');

  const service = serviceWithNewLog(replaced, next);
  if (service !== undefined) throw refusal(`other data, with another replicated log of ${service}`);
}
