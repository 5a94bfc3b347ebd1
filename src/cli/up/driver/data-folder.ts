import { randomBytes } from 'node:crypto';
import { chmodSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isClusterKey } from '../../../foundation/cluster-key/index.ts';
import { HoldfastError, must } from '../../../foundation/std/index.ts';
import { makeFolder } from '../../../storage/data-folder/index.ts';

/**
 * Creates the data folder and its subfolders. Throws `failed_precondition` with a one-sentence message if the
 * folder is not writable.
 */
export function makeDataFolder(path: string): void {
  try {
    makeFolder(logsFolderOf(path));
  } catch (error) {
    throw unwritableFolderError(path, error);
  }
}

/**
 * Returns the cluster key of a data folder that this process owns, and creates the key if it is missing.
 * Errors have a one-sentence message for the user.
 */
export function readOrCreateClusterKey(path: string): string {
  try {
    return clusterKeyOf(path);
  } catch (error) {
    throw unwritableFolderError(path, error);
  }
}

export const logsFolderOf = (path: string): string => join(path, 'logs');

/** Explains a failed write to the data folder. A HoldfastError already has its explanation. */
export function unwritableFolderError(path: string, error: unknown): HoldfastError {
  if (error instanceof HoldfastError) return error;
  const why = error instanceof Error ? error.message.split(',')[0] : String(error);
  const message = `The data folder ${path} cannot be written (${why}). Choose another with --data.`;
  return new HoldfastError('failed_precondition', message, { cause: error });
}

/** Returns the folder's key, or undefined if it has none yet. Throws if the key is unusable. */
export function readClusterKey(path: string): string | undefined {
  const file = clusterKeyFile(path);
  let key: string;
  try {
    key = readFileSync(file, 'utf8').trim();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw new HoldfastError('failed_precondition', `${file} cannot be read (${code}): ${remedy}.`);
  }
  if (isClusterKey(key)) return key;
  throw new HoldfastError(
    'failed_precondition',
    `${file} holds no key (${clusterKeyFormatText}): ${remedy}.`,
  );
}

export const clusterKeyFormatText = 'one line of 1 to 512 printable ASCII characters without spaces';
const remedy = 'remove it, and the next holdfast up makes a new one';

export const clusterKeyFile = (path: string): string => join(path, 'cluster.key');

/**
 * Creates the key once. It is written to a temporary file and linked into place, so that no process reads a
 * partial key or creates a second one.
 */
function clusterKeyOf(path: string): string {
  const known = readClusterKey(path);
  if (known !== undefined) {
    chmodSync(clusterKeyFile(path), 0o600);
    return known;
  }
  const draft = `${clusterKeyFile(path)}.${process.pid}`;
  try {
    writeFileSync(draft, `${randomBytes(32).toString('base64url')}\n`, { mode: 0o600, flush: true });
    linkSync(draft, clusterKeyFile(path));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    rmSync(draft, { force: true });
  }
  return must(readClusterKey(path), 'the key that was made');
}
