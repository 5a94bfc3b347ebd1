import { migrationHistoryTableSql } from '../../migrations/history.ts';
import { quoteIdentifier } from '../../sql-text.ts';
import { ownSchemaMarker, type Query } from './survey.ts';

/**
 * Returns two candidate names for the service's schema. The second is used if a schema with the first name
 * already exists, or if PostgreSQL reserves that name.
 */
export function ownSchemaNamesFor(service: string): [string, string] {
  const plain = service.replaceAll('-', '_');
  return [plain, `holdfast_${plain}`.slice(0, 63)];
}

/** Creates a schema for one service, and returns its name. */
export async function createOwnSchema(query: Query, service: string): Promise<string> {
  const [plain, prefixed] = ownSchemaNamesFor(service);
  const existing = await query('SELECT FROM pg_namespace WHERE nspname = $1', plain);
  // A schema named after the database user would become every service's default schema, because the default
  // `search_path` begins with `$user`.
  const [{ user } = {}] = await query<{ user?: string }>('SELECT current_user AS user');
  const isFree = existing.length === 0 && !plain.startsWith('pg_') && plain !== user;
  const chosen = isFree ? plain : prefixed;
  const name = quoteIdentifier(chosen);

  await query(`CREATE SCHEMA ${name}`);
  await grantUsageAsOnDefaultSchema(query, name);
  await query(`CREATE TABLE ${name}.${ownSchemaMarker} ()`);
  // Create the migration history tables now. Otherwise the service's `search_path` would resolve to the
  // history tables in the default schema.
  for (const [table, columns] of Object.entries(migrationHistoryTableSql)) {
    await query(`CREATE TABLE ${name}.${table} ${columns}`);
  }
  return chosen;
}

/** PostgreSQL skips a schema that a role may not use, so after `SET ROLE` no table would be found. */
async function grantUsageAsOnDefaultSchema(query: Query, quotedName: string): Promise<void> {
  const grants = await query<{
    role: string;
  }>(`SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
    FROM pg_namespace, aclexplode(nspacl)
    WHERE nspname = current_schema() AND privilege_type = 'USAGE' AND grantee <> nspowner`);

  for (const { role } of grants) await query(`GRANT USAGE ON SCHEMA ${quotedName} TO ${role}`);
}
