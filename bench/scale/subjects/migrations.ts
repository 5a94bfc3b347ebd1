import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { migrationsIn, openDatabase } from 'holdfast/database';
import { nodeHost } from 'holdfast/host/node';
import { elapsedMsOf, listOf, type Prepare, type Subject, temporaryFolder } from '../subject.ts';

type ScriptAt = (index: number) => string;

const newTable: ScriptAt = (index) =>
  `CREATE TABLE table_${index} (id BIGINT PRIMARY KEY, name TEXT NOT NULL, cents BIGINT, old TEXT);`;

/** Each table gets five files, which change its schema and its rows. */
const mixedStatements: ScriptAt = (index) => {
  const table = `table_${index - (index % 5)}`;
  const scripts = [
    `${newTable(index)}\nCREATE INDEX ${table}_name ON ${table} (name);`,
    `INSERT INTO ${table} (id, name, cents) VALUES (1, 'tea', 250), (2, 'coffee', 300);`,
    `ALTER TABLE ${table} ADD COLUMN note TEXT;\nUPDATE ${table} SET note = name;`,
    `CREATE UNIQUE INDEX ${table}_note ON ${table} (note);\nDELETE FROM ${table} WHERE cents > 250;`,
    index % 20 === 4
      ? `ALTER TABLE ${table} DROP COLUMN old;`
      : `ALTER TABLE ${table} ADD COLUMN stock BIGINT NOT NULL DEFAULT 0;`,
  ];
  return String(scripts[index % 5]);
};

type Migrate = (file: string, folder: string, scripts: readonly string[]) => Promise<void>;

const withHoldfast: Migrate = async (file, folder) => {
  const schema = { owner: 'bench', migrations: migrationsIn(folder) };
  const database = await openDatabase({ file }, { host: nodeHost({ faultsAllowed: false }), schema });
  await database.destroy();
};

/** As with Holdfast, each file is a transaction, and they are flushed together: here by the close. */
const withPlainSqlite: Migrate = async (file, _, scripts) => {
  using database = new DatabaseSync(file);
  database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL');
  for (const script of scripts) database.exec(`BEGIN; ${readFileSync(script, 'utf8')} COMMIT`);
};

function preparing(scriptAt: ScriptAt, migrate: Migrate): Prepare {
  return async (size, cleanup) => {
    const folder = temporaryFolder(cleanup);
    const scripts = listOf(size, (index) => path.join(folder, `${1_000 + index}_change.sql`));
    for (const [index, script] of scripts.entries()) writeFileSync(script, scriptAt(index));

    return () => {
      const file = path.join(temporaryFolder(cleanup), 'bench.sqlite');
      return elapsedMsOf(() => migrate(file, folder, scripts));
    };
  };
}

export const migrationSubjects: readonly Subject[] = Object.entries({
  'SQLite migrations, a table each': newTable,
  'SQLite migrations, mixed statements': mixedStatements,
}).map(([name, scriptAt]) => ({
  name,
  unit: 'files',
  sizes: [20, 200, 400],
  prepare: preparing(scriptAt, withHoldfast),
  peer: { name: 'node:sqlite', prepare: preparing(scriptAt, withPlainSqlite) },
}));
