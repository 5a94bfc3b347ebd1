/**
 * Under `holdfast serve` the services share one database, in which each new one gets a schema. A marker table
 * tells such a schema from any other of the same name, so that every command finds it without a setting.
 */
import type { DatabaseEngine, TransactionSession } from '../engine.ts';
import { migrationHistoryTableSql } from '../migrations/history.ts';
import { quoteIdentifier } from '../sql-text.ts';
import { mayMigrationsOwnServiceTables, type ServiceTableFilter } from './ignored-schema.ts';
import type { ServiceSessionSettingsOptions } from './scope.ts';

type Schema = ServiceSessionSettingsOptions['schema'];
type Query = (sql: string, ...parameters: unknown[]) => Promise<readonly Record<string, unknown>[]>;

const marker = 'holdfast_service_schema';
const creationLock = 4_023_985_119;
const insufficientPrivilege = '42501';

/**
 * Returns two candidate names for the service's schema. The second is used if a schema with the first name
 * already exists, or if PostgreSQL reserves that name.
 */
function namesFor(service: string): [string, string] {
  const plain = service.replaceAll('-', '_');
  return [plain, `holdfast_${plain}`.slice(0, 63)];
}

const queryOn =
  (send: TransactionSession['query']): Query =>
  async (sql, ...parameters) =>
    (await send({ sql, parameters })).rows as Record<string, unknown>[];

/** Returns the schema that `holdfast serve` has created for the service, if any. */
export function findServiceSchema(engine: DatabaseEngine, service: string): Promise<Schema> {
  const query = queryOn((statement) => engine.read(statement));
  return find(query, service);
}

async function find(query: Query, service: string): Promise<Schema> {
  const [found] = await query(
    `SELECT nspname AS name, current_setting('search_path') AS "defaultPath"
      FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
      WHERE relname = '${marker}' AND nspname IN ($1, $2)`,
    ...namesFor(service),
  );
  return found as Schema;
}

/**
 * Creates the service's schema. Returns undefined if the service has to stay in the default schema: because
 * it has data there, or because the user may not create schemas.
 */
export async function createServiceSchema(
  engine: DatabaseEngine,
  tenant: ServiceTableFilter & { readonly service: string },
  warn: (text: string) => void,
): Promise<Schema> {
  const read = queryOn((statement) => engine.read(statement));
  if (await hasDataInDefaultSchema(read, tenant)) return undefined;

  const session = await engine.begin({ isolationLevel: 'read committed' });
  let schema: Schema;
  try {
    const query = queryOn((statement) => session.query(statement));
    schema = await create(query, tenant.service);
  } catch (error) {
    await session.rollback();
    if (Object(error).code !== insufficientPrivilege) throw error;
    warn(`The database user may not create a schema, so ${tenant.service} uses the default one.`);
    return undefined;
  }

  await session.commit();
  return schema;
}

async function create(query: Query, service: string): Promise<Schema> {
  await query(`SELECT pg_advisory_xact_lock(${creationLock})`);
  const ofAnotherCopy = await find(query, service);
  if (ofAnotherCopy !== undefined) return ofAnotherCopy;

  const [plain, prefixed] = namesFor(service);
  const existing = await query('SELECT FROM pg_namespace WHERE nspname = $1', plain);
  // A schema named after the database user would become every service's default schema, because the default
  // `search_path` begins with `$user`.
  const [{ user } = {}] = await query('SELECT current_user AS user');
  const isFree = existing.length === 0 && !plain.startsWith('pg_') && plain !== user;
  const name = quoteIdentifier(isFree ? plain : prefixed);

  await query(`CREATE SCHEMA ${name}`);
  await grantUsageAsOnDefaultSchema(query, name);
  await query(`CREATE TABLE ${name}.${marker} ()`);
  // Create the migration history tables now. Otherwise the service's `search_path` would resolve to the
  // history tables in the default schema.
  for (const [table, columns] of Object.entries(migrationHistoryTableSql)) {
    await query(`CREATE TABLE ${name}.${table} ${columns}`);
  }
  return find(query, service);
}

/** PostgreSQL skips a schema that a role may not use, so after `SET ROLE` no table would be found. */
async function grantUsageAsOnDefaultSchema(query: Query, quotedName: string): Promise<void> {
  const grants =
    await query(`SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
    FROM pg_namespace, aclexplode(nspacl)
    WHERE nspname = current_schema() AND privilege_type = 'USAGE' AND grantee <> nspowner`);

  for (const { role } of grants) await query(`GRANT USAGE ON SCHEMA ${quotedName} TO ${role}`);
}

async function hasDataInDefaultSchema(
  query: Query,
  tenant: ServiceTableFilter & { readonly service: string },
): Promise<boolean> {
  const tables = await query(`SELECT attrelid::regclass::text AS name
    FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
    WHERE attname = 'service' AND relkind = 'r' AND pg_table_is_visible(attrelid)
      AND (relname = 'schema_versions' OR relname LIKE 'holdfast\\_%')
      AND has_table_privilege(attrelid, 'SELECT')`);

  for (const { name } of tables) {
    if (name === 'schema_versions') {
      const owners = await query('SELECT service FROM schema_versions');
      if (owners.some(({ service }) => mayMigrationsOwnServiceTables(tenant, String(service)))) return true;
    } else {
      // Check the platform's tables too, because a service without earlier migrations may already have jobs,
      // events or keys there.
      const rows = await query(`SELECT FROM ${name} WHERE service = $1 LIMIT 1`, tenant.service);
      if (rows.length > 0) return true;
    }
  }
  return false;
}
