import { type Database, type Migrations, ProcessConnections } from '../../../index.ts';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../../../testing/open.ts';
import { askPostgres, newPostgres } from '../../../testing/postgres/index.ts';

type Opened = ReturnType<typeof openTestDatabaseWithMigrations>;

export const users = 'CREATE TABLE IF NOT EXISTS users (name TEXT)';

/** Returns the URL of a new database, in which the statements have run. */
export async function newDatabase(statements = 'SELECT'): Promise<string> {
  const { url } = (await removeAfterTest(newPostgres())).place;
  await askPostgres(statements, url);
  return url;
}

/** Opens the database as a service does under `up` or `run`. */
export const alone = (owner: string, url: string, migrations: Migrations = [users], options = {}): Opened =>
  openTestDatabaseWithMigrations({ url }, [], {
    schema: { owner, migrations },
    serviceMigrations: migrations,
    ...options,
  });

export const served = (owner: string, url: string, migrations?: Migrations): Opened =>
  alone(owner, url, migrations, { connections: new ProcessConnections(url) });

export const schemaOf = async (db: Database): Promise<unknown> =>
  (await selectRows(db, 'SELECT current_schema() AS name'))[0]?.name;
