import { randomUUID } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** The file with the latest causal metadata, through which each command sees the effects of earlier ones. */
function fileIn(dataFolder: string): string {
  return path.join(dataFolder, 'kvs-token');
}

/** Returns the stored token, or the empty string if there is none. */
export function readSavedCausalToken(dataFolder: string): string {
  try {
    return readFileSync(fileIn(dataFolder), 'utf8').trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}

/**
 * Writes a temporary file and renames it, so that readers never see a partial token and a full disk keeps the
 * old one.
 */
export function saveCausalToken(dataFolder: string, token: string): void {
  const file = fileIn(dataFolder);
  const draft = `${file}.${randomUUID()}`;
  mkdirSync(dataFolder, { recursive: true });
  const mode = statSync(file, { throwIfNoEntry: false })?.mode;
  try {
    writeFileSync(draft, `${token}\n`, { mode });
    // Preserve the previous file's mode regardless of the umask.
    if (mode !== undefined) chmodSync(draft, mode);
    renameSync(draft, file);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}

export function deleteSavedCausalToken(dataFolder: string): void {
  rmSync(fileIn(dataFolder), { force: true });
}
