import { randomUUID } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';

/** A reader sees the old file or the new one, never a part. */
export function replaceFile(file: string, text: string, mode = 0o644): void {
  const temporary = `${file}.${randomUUID()}`;
  writeFileSync(temporary, text, { mode, flush: true });
  renameSync(temporary, file);
}
