import { DummyDriver, Kysely, PostgresAdapter, PostgresIntrospector, PostgresQueryCompiler } from 'kysely';
import { migrationStepsOf } from '../../../storage/database/engines/index.ts';
import type { AnyTables, DatabaseDefinition, Transaction } from '../../../storage/database/index.ts';
import type { DeclaredMigration } from './wire.ts';

export async function extractDeclaredMigrations(
  service: string,
  { migrations, plugins = [] }: DatabaseDefinition = { migrations: [] },
): Promise<DeclaredMigration[]> {
  const described: DeclaredMigration[] = [];
  for (const { up, checksum, replaces = [], breaking = false } of migrationStepsOf(service, migrations)) {
    const statements = typeof up === 'function' ? await statementsOf(up, plugins) : [up].flat();
    described.push({ checksum, replaces, isBreaking: breaking, statements });
  }
  return described;
}

/**
 * Runs a migration function against a fake database in which every query returns no rows, and records its
 * statements.
 */
async function statementsOf(
  up: (tx: Transaction<AnyTables>) => Promise<unknown>,
  plugins: NonNullable<DatabaseDefinition['plugins']>,
): Promise<string[] | undefined> {
  const statements: string[] = [];
  const recorder = new Kysely<AnyTables>({
    dialect: {
      createAdapter: () => new PostgresAdapter(),
      createDriver: () => new DummyDriver(),
      createIntrospector: (database) => new PostgresIntrospector(database),
      createQueryCompiler: () => new PostgresQueryCompiler(),
    },
    plugins: [...plugins],
    log: ({ query }) => void statements.push(query.sql),
  });

  try {
    await up(recorder as Transaction<AnyTables>);
    return statements;
  } catch {
    return undefined;
  }
}
