/** Node has no file locks, so these go through its built-in SQLite. They end with their process. */
import type { DatabaseSync } from 'node:sqlite';

const busy = 5;

/** References to the held locks, which garbage collection would release. */
const held = new Set<DatabaseSync>();

function openAndRun(file: string, statements: string, readOnly = false): DatabaseSync {
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  const database = new DatabaseSync(file, { readOnly });
  try {
    database.exec(statements);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

function isBusy(open: () => DatabaseSync): boolean {
  try {
    open().close();
    return false;
  } catch (error) {
    return (((error as { errcode?: number }).errcode ?? 0) & 0xff) === busy;
  }
}

/** Creates and locks an empty file, and returns the function that unlocks it. */
export function lockFile(file: string): () => void {
  const database = openAndRun(file, 'PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  held.add(database);
  return () => {
    if (held.delete(database)) database.close();
  };
}

/** The check takes a shared lock, so two checks do not mistake each other for the owner. */
export function isFileLocked(file: string): boolean {
  return isBusy(() => openAndRun(file, 'PRAGMA schema_version', true));
}

/** Whether any program has this database open in WAL mode, or is in a transaction on it. */
export function isSqliteFileInUse(file: string): boolean {
  return isBusy(() => openAndRun(file, 'PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE'));
}
