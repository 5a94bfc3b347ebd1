import { close, constants, fsync, mkdir, open, readdir, rename, rmdir, stat, unlink } from 'node:fs';
import { dirname } from 'node:path';
import type { Clock } from '../clock.ts';
import type { Disk, DiskFile, DiskLock, Done, OpenOptions } from '../disk.ts';
import type { Faults } from '../faults.ts';
import { diskFailure } from './failure.ts';
import { type DiskFaultGate, type DiskSpaceRequirement, NodeDiskFile } from './file.ts';
import { takeDiskLock } from './lock.ts';

/**
 * The open flag that makes each write durable. Windows has none, and on macOS it does not flush the drive's
 * cache, unlike libuv's fdatasync.
 */
const synchronousFlag: number | undefined = process.platform === 'darwin' ? undefined : constants.O_DSYNC;

/** The file system, through node:fs. Relative paths start at the working directory. */
export class NodeDisk implements Disk {
  readonly #gate: DiskFaultGate;

  constructor(clock: Clock, faults: Faults) {
    this.#gate = (need, done, start) => {
      const disturbance = faults.disk();
      if (disturbance === undefined) return start();
      const refuse = (): void =>
        done({ ok: false, failure: { kind: 'full', message: 'The disk is full (injected fault).' } });
      clock.setTimer(disturbance.delayMs, need === 'room' && disturbance.full ? refuse : start);
    };
  }

  makeDirectory(path: string, done: Done<void>): void {
    this.#act('room', done, (settle) => makeFolder(path, settle));
  }

  list(path: string, done: Done<readonly string[]>): void {
    this.#act('nothing', done, (settle) => readdir(path, settle));
  }

  open(path: string, options: OpenOptions, done: Done<DiskFile>): void {
    const { create, writeThrough = false } = options;
    const synced = writeThrough ? synchronousFlag : undefined;
    const flags = constants.O_RDWR | (create ? constants.O_CREAT : 0) | (synced ?? 0);
    const syncsWrites = writeThrough && synced === undefined;
    this.#act(create ? 'room' : 'nothing', done, (settle) =>
      open(path, flags, 0o644, (error, descriptor) => {
        if (error === null)
          settle(null, new NodeDiskFile(descriptor, this.#gate, { syncsWrites, writeThrough }));
        else settle(error);
      }),
    );
  }

  rename(from: string, to: string, done: Done<void>): void {
    this.#act('nothing', done, (settle) => rename(from, to, settle));
  }

  remove(path: string, done: Done<void>): void {
    this.#act('nothing', done, (settle) =>
      unlink(path, (error) => {
        // POSIX allows EISDIR or EPERM for unlinking a folder. If permission is really denied, rmdir fails
        // too.
        if (error !== null && (error.code === 'EISDIR' || error.code === 'EPERM')) rmdir(path, settle);
        else settle(error);
      }),
    );
  }

  syncDirectory(path: string, done: Done<void>): void {
    const flags = constants.O_RDONLY | (constants.O_DIRECTORY ?? 0);
    this.#act('nothing', done, (settle) =>
      open(path, flags, (error, descriptor) => {
        // Errors are ignored on Windows, which cannot sync a folder and may refuse to open one. Its file
        // systems journal directory entries themselves.
        const excused = process.platform === 'win32' && error?.code !== 'ENOENT';
        if (error !== null) {
          settle(excused ? null : error);
          return;
        }
        fsync(descriptor, (syncError) =>
          close(descriptor, (closeError) => settle((excused ? null : syncError) ?? closeError)),
        );
      }),
    );
  }

  lock(path: string, done: Done<DiskLock>): void {
    this.#gate('nothing', done, () => takeDiskLock(path, done));
  }

  #act<T>(need: DiskSpaceRequirement, done: Done<T>, start: (settle: Settle<T>) => void): void {
    const settle: Settle<T> = (error, value) => {
      if (error === null || error === undefined) done({ ok: true, value: value as T });
      else done({ ok: false, failure: diskFailure(error) });
    };
    this.#gate(need, done, () => start(settle));
  }
}

/**
 * Creates a folder and its missing parents. Node's `recursive` is avoided: it retries for ever where an
 * existing folder allows no subfolder, as in /proc.
 */
function makeFolder(folder: string, settle: Settle<void>, triedAbove = false): void {
  mkdir(folder, (error) => {
    const above = dirname(folder);
    if (error === null) settle(null);
    else if (error.code === 'ENOENT' && !triedAbove && above !== folder) {
      makeFolder(above, (failed) => (failed ? settle(failed) : makeFolder(folder, settle, true)));
    } else {
      stat(folder, (_, found) => settle(found?.isDirectory() === true ? null : error));
    }
  });
}

type Settle<T> = (error: NodeJS.ErrnoException | null | undefined, value?: T) => void;
