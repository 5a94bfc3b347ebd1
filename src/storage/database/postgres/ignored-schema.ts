import type { DatabaseEngine } from '../engine.ts';
import { quoteIdentifier } from '../sql-text.ts';

/** The service whose tables are looked for. Without a name, the tables of any service count. */
export interface ServiceTableFilter {
  readonly service?: string | undefined;
  /**
   * A service without migrations has only the platform's tables, and some of their migrations are not
   * recorded under the service's name.
   */
  readonly hasNoMigrations?: boolean | undefined;
}

/** Whether migrations that are recorded under `owner` may have created tables of the service. */
export function mayMigrationsOwnServiceTables(
  { service, hasNoMigrations }: ServiceTableFilter,
  owner: string,
): boolean {
  if (service === undefined) return true;
  // The shared tables of `holdfast serve` are recorded under "holdfast", which does not own "holdfast/jobs".
  if (owner.startsWith('holdfast/')) return hasNoMigrations === true;
  return `${owner}/`.startsWith(`${service}/`);
}

/**
 * Whether the service's tables are in the default schema, which `engine` uses, because an older release
 * ignored `schema` in the URL. Such a release is recognized by its lack of migration checksums. This release
 * adds them next, which erases that evidence, so the result is stored.
 */
export async function wasUrlSchemaParameterIgnored(
  engine: DatabaseEngine,
  schema: string,
  tenant: ServiceTableFilter,
): Promise<boolean> {
  const { service } = tenant;
  const isOwn = (owner: string): boolean => mayMigrationsOwnServiceTables(tenant, owner);
  const ownersIn = async (table: string, where = '', ...parameters: string[]): Promise<string[]> => {
    const select = { sql: `SELECT service FROM ${table} ${where}`, parameters };
    const { rows } = await engine.read(select).catch((error: { code?: string }) => {
      // The table does not exist, or belongs to another user.
      if (error.code === '42P01' || error.code === '42501') return { rows: [] };
      throw error;
    });
    return (rows as { service: string }[]).map((row) => row.service).filter(isOwn);
  };
  const owners = await ownersIn('schema_versions');
  if (owners.length === 0) return false;
  if ((await ownersIn(`${quoteIdentifier(schema)}.schema_versions`)).length > 0) return false;
  // The two tables are read in this order, because an instance that starts concurrently writes them in the
  // opposite order.
  const adopted = await ownersIn('holdfast_migrations');
  if ((await ownersIn('holdfast_ignored_schemas', 'WHERE name = $1', schema)).length > 0) return true;
  const named = owners.filter((owner) => !owner.startsWith('holdfast/'));
  if ((named.length > 0 ? named : owners).some((owner) => adopted.includes(owner))) return false;
  // Skipping this write on a read-only database is safe, because the checksums cannot be written either.
  if (service !== undefined && engine.isReady()) await store(engine, service, schema);
  return true;
}

async function store(engine: DatabaseEngine, service: string, schema: string): Promise<void> {
  const session = await engine.begin({ kind: 'exclusive' });
  try {
    const create = 'CREATE TABLE IF NOT EXISTS holdfast_ignored_schemas (service TEXT, name TEXT)';
    await session.query({ sql: create, parameters: [] });
    const insert = 'INSERT INTO holdfast_ignored_schemas VALUES ($1, $2)';
    await session.query({ sql: insert, parameters: [service, schema] });
  } catch (error) {
    await session.rollback();
    throw error;
  }
  await session.commit();
}
