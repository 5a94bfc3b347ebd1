import { DatabaseSync } from 'node:sqlite';
import { expandTypePlaceholders } from '../../../storage/database/engines/index.ts';
import type { Catalog, ScratchDatabase } from './catalog.ts';
import { readSqliteTables } from './sqlite-catalog.ts';
import { parenthesized, tokensOf } from './tokens.ts';

interface TableIdentity {
  readonly identity: string;
  sql: string;
  columns: ReadonlyMap<string, string>;
}

/** SQLite has no lasting ids for tables and columns, so they are followed from statement to statement. */
export class ScratchSqlite implements ScratchDatabase {
  readonly #native = new DatabaseSync(':memory:', { enableForeignKeyConstraints: false });
  #tables: ReadonlyMap<string, TableIdentity> = new Map();
  #identityCount = 0;

  async run(sql: string): Promise<void> {
    const tokens = tokensOf(sql);
    // SQLite would take `CREATE TABLE a (LIKE b)` for a table with the column `like`.
    if (parenthesized(tokens)[0] === 'like') throw new Error('only PostgreSQL copies a table with LIKE');

    const isRenaming = tokens[0] === 'alter' && tokens.includes('rename');
    const namesBefore = isRenaming ? this.#names() : undefined;

    this.#native.exec(expandTypePlaceholders(sql, 'sqlite'));
    this.#followNames();

    if (isRenaming && this.#names() === namesBefore)
      throw new Error('only PostgreSQL tells these two names apart');
  }

  async plan(sql: string): Promise<void> {
    this.#native.prepare(expandTypePlaceholders(sql, 'sqlite'));
  }

  async endMigration(): Promise<void> {
    this.#native.exec('PRAGMA legacy_alter_table = OFF');
  }

  async catalog(): Promise<Catalog> {
    const identityOf = (table: string, column?: string): string => {
      const known = this.#tables.get(table);
      return (column === undefined ? known?.identity : known?.columns.get(column)) ?? 'view';
    };
    return { tables: readSqliteTables(this.#native, identityOf), objects: [] };
  }

  async close(): Promise<void> {
    this.#native.close();
  }

  #names(): string {
    return JSON.stringify([...this.#tables].map(([name, { columns }]) => [name, ...columns.keys()]));
  }

  #followNames(): void {
    const newIdentity = (): string => String(this.#identityCount++);
    const select = `SELECT name, sql
      FROM (SELECT * FROM sqlite_master UNION ALL SELECT * FROM sqlite_temp_master)
      WHERE type = 'table'`;
    const rows = this.#native.prepare(select).all();
    const texts = new Map(rows.map(({ name, sql }) => [String(name), String(sql)]));
    this.#tables = follow(this.#tables, [...texts.keys()], () => ({
      identity: newIdentity(),
      sql: '',
      columns: new Map(),
    }));

    for (const [name, table] of this.#tables) {
      if (table.sql === texts.get(name)) continue;

      const columns = this.#native.prepare('SELECT name FROM pragma_table_xinfo(?)').all(name);
      const names = columns.map((column) => String(column.name));
      table.sql = texts.get(name) ?? '';
      table.columns = follow(table.columns, names, newIdentity);
    }
  }
}

/** No statement of SQLite both drops and creates, so a name that takes another's place is a renaming. */
function follow<Value>(
  known: ReadonlyMap<string, Value>,
  names: readonly string[],
  create: () => Value,
): Map<string, Value> {
  const gone = [...known].filter(([name]) => !names.includes(name));
  return new Map(names.map((name) => [name, known.get(name) ?? gone.shift()?.[1] ?? create()]));
}
