import fs from 'node:fs';
import { dirname, join, parse, sep } from 'node:path';

/**
 * An overlay file system: a program's changes are kept in a scratch folder, layered over the real files. Each
 * method takes an absolute path, returns the real path to access instead, and must be called outside the
 * simulation.
 */
export class FileSystemOverlay {
  readonly #changed: string;
  /**
   * The folder of whiteouts: it has an empty file for each real file or folder that the program has removed.
   */
  readonly #removed: string;

  constructor(scratchFolder: string) {
    this.#changed = join(scratchFolder, 'changed');
    this.#removed = join(scratchFolder, 'removed');
  }

  toRead(path: string): string {
    const copy = within(this.#changed, path);
    return fs.existsSync(copy) || this.#isRemoved(path) ? copy : path;
  }

  toWrite(path: string): string {
    if (/^\/dev\/(null|stdout|stderr)$/.test(path)) return '/dev/null';
    const copy = within(this.#changed, path);
    if (fs.existsSync(this.toRead(dirname(path)))) fs.mkdirSync(dirname(copy), { recursive: true });

    const original = this.toRead(path) === path ? fs.statSync(path, { throwIfNoEntry: false }) : undefined;
    if (original?.isDirectory()) fs.mkdirSync(copy);
    if (original?.isFile()) fs.copyFileSync(path, copy);
    return copy;
  }

  /** Returns undefined unless the program has written this file, or has made the folder for it. */
  toScratchOnly(path: string): string | undefined {
    const copy = within(this.#changed, path);
    const isWritten = fs.existsSync(copy) && fs.statSync(copy).isFile();
    const isInNewFolder = fs.existsSync(dirname(copy)) && !fs.existsSync(dirname(path));
    return isWritten || isInNewFolder ? copy : undefined;
  }

  /** Whether a path was changed or removed, or lies in a folder that only the overlay has. */
  covers(path: string): boolean {
    if (this.toRead(path) !== path) return true;

    const folder = dirname(path);
    return folder !== path && !fs.existsSync(folder) && this.covers(folder);
  }

  /** Hides the real file from now on. */
  markRemoved(path: string): void {
    if (!fs.existsSync(path) || this.#isRemoved(path)) return;
    const marker = within(this.#removed, path);
    fs.rmSync(marker, { recursive: true, force: true });
    fs.mkdirSync(dirname(marker), { recursive: true });
    fs.writeFileSync(marker, '');
  }

  /** Lists a folder by calling `read` for both the real folder and its scratch copy. */
  list<Entry extends string | fs.Dirent>(folder: string, read: (path: string) => Entry[]): Entry[] {
    const top = this.toRead(folder);
    if (top === folder) return read(folder);

    const nameOf = (entry: Entry): string => String(entry instanceof fs.Dirent ? entry.name : entry);
    const isUnchanged = (entry: Entry): boolean =>
      this.toRead(join(folder, nameOf(entry))) === join(folder, nameOf(entry));
    const changed = read(top);
    for (const entry of changed) {
      if (entry instanceof fs.Dirent) entry.parentPath = this.toVisible(entry.parentPath);
    }
    const unchanged = fs.existsSync(folder) ? read(folder).filter(isUnchanged) : [];
    return [...changed, ...unchanged].sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
  }

  /** Maps a path in the scratch folder back to the path that the program uses. */
  toVisible(path: string): string {
    return path.startsWith(this.#changed) ? path.slice(this.#changed.length) || sep : path;
  }

  #isRemoved(path: string): boolean {
    if (!fs.existsSync(this.#removed)) return false;
    for (let each = path; each !== dirname(each); each = dirname(each)) {
      const marker = within(this.#removed, each);
      if (fs.existsSync(marker)) return fs.statSync(marker).isFile();
    }
    return false;
  }
}

const within = (folder: string, path: string): string => join(folder, path.slice(parse(path).root.length));
