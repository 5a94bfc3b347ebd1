import { type FSWatcher, statSync, watch } from 'node:fs';
import { dirname, join, sep } from 'node:path';

export interface FileWatcherOptions {
  /** The project's folder. Folders that contain it are watched only if a file lies directly in them. */
  readonly folder: string;
  /** Is also called for other files in the same folders, and may be called twice for one change. */
  readonly onChange: (file: string) => void;
  readonly onError: (error: unknown) => void;
}

/** The errors for a folder that does not exist now, or that this user may not list. */
const absentFolderCodes = ['ENOENT', 'ENOTDIR', 'EACCES'];

const isBelow = (path: string, folder: string): boolean => path.startsWith(join(folder, sep));

/**
 * Reports changes to files, which need not exist yet. It watches their folders, because editors replace a
 * file on save. It also watches the folders above, because a build or a checkout may replace a whole folder.
 */
export class FileWatcher {
  readonly #options: FileWatcherOptions;
  readonly #files = new Set<string>();
  readonly #watches = new Map<string, FSWatcher>();

  constructor(options: FileWatcherOptions) {
    this.#options = options;
  }

  /** Of the files that are new to it, it reports at once those that have changed since `sinceMs`. */
  add(files: readonly string[], sinceMs: number): void {
    const added = [...new Set(files)].filter((file) => !this.#files.has(file));
    for (const file of added) this.#files.add(file);

    for (const folder of this.#foldersOf(added)) {
      if (!this.#watches.has(folder)) this.#watch(folder);
    }

    for (const file of added) {
      if (changedAtMs(file) > sinceMs) this.#options.onChange(file);
    }
  }

  /** Returns each folder before those within it, so that none can appear unseen while they are watched. */
  #foldersOf(files: readonly string[]): string[] {
    const project = this.#options.folder;
    const folders = new Set<string>();
    for (const file of files) {
      let folder = dirname(file);
      do {
        folders.add(folder);
        folder = dirname(folder);
      } while (!isBelow(project, folder) && !folders.has(folder));
    }
    return [...folders].sort();
  }

  #watch(folder: string): void {
    const earlier = this.#watches.get(folder);
    this.#watches.delete(folder);

    try {
      const watcher = watch(folder, { persistent: false }, (event, name) => {
        if (name === null) return;
        if (event === 'rename') this.#onReplaced(join(folder, name));
        this.#options.onChange(join(folder, name));
      });
      watcher.on('error', () => {});
      this.#watches.set(folder, watcher);
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException;
      if (!absentFolderCodes.includes(code)) this.#options.onError(error);
    }
    earlier?.close();
  }

  /** If a folder was created, removed or renamed, every file in it has changed, and needs a new watch. */
  #onReplaced(path: string): void {
    const files = [...this.#files].filter((file) => isBelow(file, path));
    for (const folder of this.#foldersOf(files)) {
      if (folder === path || isBelow(folder, path)) this.#watch(folder);
    }
    for (const file of files) this.#options.onChange(file);
  }
}

function changedAtMs(file: string): number {
  try {
    return statSync(file).ctimeMs;
  } catch {
    return 0;
  }
}
