import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { makeFolder } from './make-folder.ts';

/** Replaces a small file atomically, so that a crash or a full disk leaves the former one. */
export function writeRecordFile(file: string, text: string): void {
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return;

  const draft = `${file}.${randomUUID()}`;
  makeFolder(dirname(file));
  try {
    writeFileSync(draft, text, { flush: true });
    renameSync(draft, file);
  } finally {
    rmSync(draft, { force: true });
  }
}
