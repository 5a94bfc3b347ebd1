import type { DatabaseSync } from 'node:sqlite';
import type { DiskFailure, DiskLock, Done } from '../disk.ts';

/** References to all held locks, so that garbage collection cannot release one that its owner forgot. */
const held = new Set<DatabaseSync>();

/** SQLite error codes: another connection has locked the file; the file cannot be opened or created. */
const busy = 5;
const cannotOpen = 14;

/**
 * Locks a file through Node's built-in SQLite, because Node has no file locks. An exclusive transaction that
 * never commits holds the OS lock, which the OS releases when the process ends. It works on Linux, macOS and
 * Windows, between processes and within one.
 */
export function takeDiskLock(path: string, done: Done<DiskLock>): void {
  setImmediate(() => {
    // Loaded only here: most processes take no lock.
    const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
    let database: DatabaseSync | undefined;
    try {
      database = new DatabaseSync(path, { timeout: 0 });
      // The journal is kept in memory, because creating a journal file would fail on a full disk.
      database.exec('PRAGMA journal_mode = MEMORY');
      database.exec('BEGIN EXCLUSIVE');
    } catch (error) {
      database?.close();
      done({ ok: false, failure: lockFailure(error as SqliteError) });
      return;
    }
    done({ ok: true, value: lockOf(database) });
  });
}

function lockOf(database: DatabaseSync): DiskLock {
  held.add(database);
  return {
    release: (done) => {
      setImmediate(() => {
        held.delete(database);
        database.close();
        done({ ok: true, value: undefined });
      });
    },
  };
}

interface SqliteError extends Error {
  readonly errcode?: number;
}

function lockFailure(error: SqliteError): DiskFailure {
  if (error.errcode === busy) return { kind: 'in-use', message: 'Another process holds the lock.' };
  const message = `The lock cannot be taken: ${error.message}.`;
  return { kind: error.errcode === cannotOpen ? 'not-found' : 'io', message };
}
