import { renameSync, rmSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';

/** SQLITE_ERROR, in the low byte of an extended result code. */
const statementErrorCode = 1;

/**
 * Rewrites the copy of a database in WAL mode without its deleted rows. Unlike a plain VACUUM, VACUUM INTO
 * keeps every rowid. A schema that needs its program's own functions or collations is left as it is.
 */
export function compactSqliteCopy(file: string): void {
  const compacted = `${file}.${process.pid}.compacted`;
  try {
    withDatabase(file, (database) => database.prepare('VACUUM INTO ?').run(compacted));
    withDatabase(compacted, (database) => database.exec('PRAGMA journal_mode = WAL'));
    renameSync(compacted, file);
  } catch (error) {
    rmSync(compacted, { force: true });
    const { errcode = 0 } = error as { errcode?: number };
    if ((errcode & 0xff) !== statementErrorCode) throw error;
  }
}

function withDatabase(file: string, use: (database: DatabaseSync) => unknown): void {
  const database = new DatabaseSync(file);
  try {
    use(database);
  } finally {
    database.close();
  }
}
