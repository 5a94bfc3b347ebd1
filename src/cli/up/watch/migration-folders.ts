import type { ChildProcess } from 'node:child_process';
import { existsSync, type FSWatcher, watch } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describeError } from '../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { displayPath } from '../../workspace.ts';
import type { ExtraLaunchOptions } from '../driver/launch.ts';

/**
 * Says when a file changes in a folder of SQL migrations. It restarts nothing, because the file may be half
 * written, and a migration that has been applied cannot be corrected.
 */
export class MigrationFolderWatcher {
  /** With this variable, `migrationsIn` tells its parent each folder that it reads. */
  readonly extras: ExtraLaunchOptions = { variables: { HOLDFAST_REPORT_MIGRATIONS: 'on' } };
  readonly #projectFolder: string;
  readonly #howToApply: (reader: string) => string;
  /** The watches, by reader and folder. */
  readonly #watches = new Map<string, FSWatcher>();
  /** The files that have changed, by reader. */
  readonly #unapplied = new Map<string, Set<string>>();

  /** A folder's reader is a service, or the module that calls `migrationsIn`. */
  constructor(projectFolder: string, howToApply: (reader: string) => string) {
    this.#projectFolder = projectFolder;
    this.#howToApply = howToApply;
  }

  /** Watches the folders that this process reads. `service` is given if the process runs only one. */
  follow(child: ChildProcess, say: (text: string) => void, service?: string): void {
    child.on('message', (message) => {
      if (!isFolderReport(message)) return;

      const { migrationFolder, caller = '' } = message;
      const reader = service ?? (caller.startsWith('file:') ? fileURLToPath(caller) : caller);
      try {
        this.#watch(reader, migrationFolder, say);
      } catch (error) {
        say(`The migrations of ${reader} are not watched: ${describeError(error)}`);
      }
    });
  }

  /** Returns one changed file for each reader that has any, until `markApplied` is called for that reader. */
  unappliedFiles(): Map<string, string> {
    const existing = [...this.#unapplied].flatMap(([reader, files]) =>
      [...files].filter(existsSync).map((file) => [reader, file] as const),
    );
    return new Map(existing);
  }

  markApplied(reader: string): void {
    this.#unapplied.delete(reader);
  }

  #watch(reader: string, folder: string, say: (text: string) => void): void {
    const changed = new Set<string>();
    let debounce: NodeJS.Timeout | undefined;
    const report = (): void => {
      const remedy = `When it is complete, apply it ${this.#howToApply(reader)}`;
      for (const file of changed) {
        const what = existsSync(file) ? `has changed. ${remedy}` : 'has been removed.';
        say(`${displayPath(file, this.#projectFolder)} ${what}`);
      }
      changed.clear();
    };

    const watcher = watch(folder, { persistent: false, recursive: true }, (_, name) => {
      if (!name?.toLowerCase().endsWith('.sql')) return;
      const file = join(folder, name);
      changed.add(file);
      this.#unapplied.set(reader, (this.#unapplied.get(reader) ?? new Set<string>()).add(file));
      clearTimeout(debounce);
      debounce = setTimeout(report, limits.watchDebounceMs).unref();
    });
    watcher.on('error', () => {});

    // An earlier watch is replaced, because the folder may have been removed and created again.
    const key = `${reader} ${folder}`;
    this.#watches.get(key)?.close();
    this.#watches.set(key, watcher);
  }
}

function isFolderReport(message: unknown): message is { migrationFolder: string; caller?: string } {
  return typeof message === 'object' && message !== null && 'migrationFolder' in message;
}
