import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** The SQLite files that a start of the services has left. Copying them is much faster than migrating. */
export class MigratedFiles {
  readonly #files = new Map<string, Buffer>();

  /** The databases must be closed. */
  save(paths: readonly string[]): void {
    for (const path of paths) this.#files.set(path, readFileSync(path));
  }

  restore(): void {
    for (const [path, bytes] of this.#files) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, bytes);
    }
  }
}
