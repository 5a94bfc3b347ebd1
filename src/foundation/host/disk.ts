/**
 * The interface for disk access. Written bytes survive a power failure only after `sync` of the file, and a
 * created, renamed or removed name only after `syncDirectory`. Until then a crash may keep any part, in any
 * order, torn anywhere; the end of a process alone loses nothing. Each callback is asynchronous and runs
 * exactly once. Concurrent operations take effect in any order.
 */
export interface Disk {
  /**
   * Creates a folder and its missing parents. Succeeds if it exists already, and fails with `exists` if a
   * file has the name.
   */
  makeDirectory(path: string, done: Done<void>): void;
  /** Lists the names in the folder, in no particular order. */
  list(path: string, done: Done<readonly string[]>): void;
  /** Opens a file for reading and writing. */
  open(path: string, options: OpenOptions, done: Done<DiskFile>): void;
  /**
   * Renames a file or folder atomically, replacing any file with the new name. A reader sees the old file or
   * the new one, and a crash leaves one of the two. A crash during a move between folders may leave it in
   * both.
   */
  rename(from: string, to: string, done: Done<void>): void;
  /**
   * Removes a file or an empty folder. Fails with `exists` if the folder is not empty. A file that is open
   * stays usable.
   */
  remove(path: string, done: Done<void>): void;
  /** When this completes, every earlier creation, rename and removal of a file in this folder is durable. */
  syncDirectory(path: string, done: Done<void>): void;
  /**
   * Locks the file at `path`, creating it if needed; fails with `in-use` if any process holds the lock. The
   * lock is released explicitly, or when its holder has ended and has no operation in flight. The empty file
   * stays.
   */
  lock(path: string, done: Done<DiskLock>): void;
}

export interface OpenOptions {
  /** Creates an empty file if none exists. */
  readonly create: boolean;
  /**
   * Makes each write through this handle durable on completion, including the file's new length. That takes
   * one disk operation, where a write and a `sync` take two. The file's name still needs `syncDirectory`.
   */
  readonly writeThrough?: boolean | undefined;
}

export interface DiskLock {
  /** Releases the lock. Call it only once. */
  release(done: Done<void>): void;
}

export interface DiskFile {
  /** Reports the file's size in bytes. */
  size(done: Done<number>): void;
  /**
   * Reads up to `length` bytes, and fewer only at the end of the file. The caller owns the returned array.
   */
  read(position: number, length: number, done: Done<Uint8Array>): void;
  /**
   * Writes all bytes or fails. After a failure any part may have been written. A gap between the file's end
   * and `position` reads as zeros. The bytes must not change before the completion.
   */
  write(position: number, bytes: Uint8Array, done: Done<void>): void;
  /** Truncates the file to `length`, or extends it with zeros. */
  truncate(length: number, done: Done<void>): void;
  /**
   * Makes all writes that completed before this call durable. After a failure their state is unknown, even if
   * a later sync succeeds, so they must be written again elsewhere.
   */
  sync(done: Done<void>): void;
  /** Closes after the operations in flight, without a sync. Later operations fail with `closed`. */
  close(done: Done<void>): void;
}

export type Done<T> = (outcome: DiskOutcome<T>) => void;

export type DiskOutcome<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly failure: DiskFailure };

export interface DiskFailure {
  /**
   * `exists`: the name is taken; `not-a-directory`: a file is in the path; `full`: no space; `denied`: no
   * permission, or a folder where a file should be; `closed`: the file is closed; `in-use`: the lock is held;
   * `too-many-open`: no descriptor, and nothing was begun; `deleted`: a write-through file has no name left,
   * so the write will not be found again; `io`: any other error.
   */
  readonly kind:
    | 'not-found'
    | 'exists'
    | 'not-a-directory'
    | 'full'
    | 'denied'
    | 'closed'
    | 'in-use'
    | 'too-many-open'
    | 'deleted'
    | 'io';
  readonly message: string;
}
