import type { ChildProcess } from 'node:child_process';
import { existsSync, type FSWatcher, watch } from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../../../foundation/std/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { limits } from '../../limits.ts';
import { displayPath } from '../../workspace.ts';
import type { ExtraLaunchOptions } from '../driver/launch.ts';

/**
 * Says when a file changes in a folder of SQL migrations. It restarts nothing, because the file may be half
 * written, and a migration that has been applied cannot be corrected.
 */
export class MigrationFolderWatcher {
  /** With this variable, `migrationsIn` tells `up` each folder that it reads. */
  readonly extras: ExtraLaunchOptions = { variables: { HOLDFAST_REPORT_MIGRATIONS: 'on' } };
  readonly #projectFolder: string;
  /** The watches, by service and folder. */
  readonly #watches = new Map<string, FSWatcher>();

  constructor(projectFolder: string) {
    this.#projectFolder = projectFolder;
  }

  launched({ service }: ProcessSpec, child: ChildProcess, say: (text: string) => void): void {
    child.on('message', (message) => {
      if (!isFolderReport(message)) return;
      try {
        this.#watch(service, message.migrationFolder, say);
      } catch (error) {
        say(`The migrations of ${service} are not watched: ${describeError(error)}`);
      }
    });
  }

  #watch(service: string, folder: string, say: (text: string) => void): void {
    const changed = new Set<string>();
    let debounce: NodeJS.Timeout | undefined;
    const report = (): void => {
      const remedy = `When it is complete, apply it with: npx holdfast restart ${service}`;
      for (const file of changed) {
        const what = existsSync(file) ? `has changed. ${remedy}` : 'has been removed.';
        say(`${displayPath(file, this.#projectFolder)} ${what}`);
      }
      changed.clear();
    };

    const watcher = watch(folder, { persistent: false, recursive: true }, (_, name) => {
      if (!name?.toLowerCase().endsWith('.sql')) return;
      changed.add(join(folder, name));
      clearTimeout(debounce);
      debounce = setTimeout(report, limits.watchDebounceMs).unref();
    });
    watcher.on('error', () => {});

    // An earlier watch is replaced, because the folder may have been removed and created again.
    const key = `${service} ${folder}`;
    this.#watches.get(key)?.close();
    this.#watches.set(key, watcher);
  }
}

function isFolderReport(message: unknown): message is { readonly migrationFolder: string } {
  return typeof message === 'object' && message !== null && 'migrationFolder' in message;
}
