import { randomUUID } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';

/** Replaces a file atomically, so that a reader sees the old content or the new, never a part. */
export function replaceFile(file: string, text: string, mode = 0o644): void {
  const temporary = `${file}.${randomUUID()}`;
  writeFileSync(temporary, text, { mode, flush: true });
  renameSync(temporary, file);
}
