import type {
  Disk,
  DiskFile,
  DiskLock,
  DiskOutcome,
  Done,
  OpenOptions,
} from '../../../foundation/host/index.ts';
import type { DiskOperationSimulator } from './actions.ts';
import { SimulatedDiskFile } from './file.ts';
import type { FileInode } from './inode.ts';
import type { SimulatedFileSystem } from './medium.ts';

/** Implements `Disk` for one process on a simulated machine. */
export class SimulatedDisk implements Disk {
  readonly #medium: SimulatedFileSystem;
  readonly #actions: DiskOperationSimulator;

  constructor(actions: DiskOperationSimulator) {
    this.#medium = actions.medium;
    this.#actions = actions;
  }

  makeDirectory(path: string, done: Done<void>): void {
    this.#change(`make ${path}`, 'room', () => this.#medium.makeDirectory(path), done);
  }

  list(path: string, done: Done<readonly string[]>): void {
    this.#actions.act(`list ${path}`, 'read', () => this.#medium.list(path), done);
  }

  open(path: string, options: OpenOptions, done: Done<DiskFile>): void {
    const open = (): DiskOutcome<DiskFile> => {
      const opened = this.#medium.open(path, options.create);
      if (!opened.ok) return opened;
      const file = new SimulatedDiskFile(path, opened.value, options.writeThrough === true, this.#actions);
      return { ok: true, value: file };
    };
    if (options.create) this.#change(`open ${path}`, 'room', open, done);
    else this.#actions.act(`open ${path}`, 'read', open, done);
  }

  rename(from: string, to: string, done: Done<void>): void {
    this.#change(`rename ${from} to ${to}`, 'change', () => this.#medium.rename(from, to), done);
  }

  remove(path: string, done: Done<void>): void {
    this.#change(`remove ${path}`, 'change', () => this.#medium.remove(path), done);
  }

  syncDirectory(path: string, done: Done<void>): void {
    const mark = this.#medium.namesMark;
    const sync = (): DiskOutcome<void> => {
      const found = this.#medium.directory(path);
      if (!found.ok) return found;
      this.#medium.syncNames(found.value, mark);
      return { ok: true, value: undefined };
    };
    this.#actions.act(`sync ${path}/`, 'sync', sync, done);
  }

  lock(path: string, done: Done<DiskLock>): void {
    let isDying = false;
    const lock = (): DiskOutcome<DiskLock> => {
      const opened = this.#medium.open(path, true);
      if (!opened.ok) return opened;
      const state = opened.value.lock(this.#actions);
      if (state === 'gone') return { ok: true, value: this.#lockOf(path, opened.value) };
      isDying = state === 'dying';
      return { ok: false, failure: { kind: 'in-use', message: `Another process holds ${path}.` } };
    };
    this.#actions.act(`lock ${path}`, 'read', lock, (outcome) => {
      // The previous holder has exited but still has a disk operation in flight, so retry until that has
      // finished.
      if (isDying) this.lock(path, done);
      else done(outcome);
    });
  }

  #lockOf(path: string, file: FileInode): DiskLock {
    const unlock = (): void => file.unlock();
    const release = (): DiskOutcome<void> => {
      unlock();
      return { ok: true, value: undefined };
    };
    // The lock is released whatever the outcome, because releasing it needs no disk.
    return { release: (done) => this.#actions.act(`unlock ${path}`, 'read', release, done, unlock) };
  }

  /** A directory operation that fails may still have taken effect. */
  #change<T>(what: string, nature: 'room' | 'change', effect: () => DiskOutcome<T>, done: Done<T>): void {
    this.#actions.act(what, nature, effect, done, () => {
      if (this.#actions.prng.chance(0.5)) effect();
    });
  }
}
