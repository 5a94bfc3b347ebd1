/**
 * A schema that holds the tables of services lists them in its table `holdfast_services`. The record is
 * beside the tables, so it is dumped, renamed and dropped with them, and the catalog finds it under any URL.
 * Releases up to 0.4.0 kept no record: their services are recognized by what they have stored.
 */
import type { TransactionSession } from '../../engine.ts';
import { quoteIdentifier } from '../../sql-text.ts';
import { mayMigrationsOwnServiceTables, type ServiceTableFilter } from '../ignored-schema.ts';

export type Query = <Row = unknown>(sql: string, ...parameters: unknown[]) => Promise<readonly Row[]>;

export const queryOn =
  (send: TransactionSession['query']): Query =>
  async <Row>(sql: string, ...parameters: unknown[]) =>
    (await send({ sql, parameters })).rows as Row[];

export const recordTable = 'holdfast_services';
export const recordColumns =
  '(service TEXT PRIMARY KEY, default_schema TEXT NOT NULL, objects TEXT[] NOT NULL, state TEXT NOT NULL)';

/** This empty table marks a schema that Holdfast has created for one service. */
export const ownSchemaMarker = 'holdfast_service_schema';

export interface ServiceRecord {
  readonly service: string;
  /** The default schema of the connection that placed the service. Tenants of one database differ in it. */
  readonly default_schema: string;
  /** The labels of what the service's migrations have created in shared schemas, or are about to create. */
  readonly objects: readonly string[];
  /**
   * - `provisional`: the migrations have created nothing yet. Unless the service has data, it is placed anew.
   * - `inherited`: the service is older than its record, so `objects` lacks some of its objects.
   */
  readonly state: 'provisional' | 'complete' | 'inherited';
}

export interface SurveyedSchema {
  readonly name: string;
  readonly isOwn: boolean;
  readonly isUsable: boolean;
  readonly isOnPath: boolean;
  /** The tables of Holdfast that have a row for each service, as far as this user may read them. */
  readonly readable: readonly string[];
}

/** Lists the schemas that have tables of Holdfast, beginning with those on the search path, in its order. */
export function surveySchemas(query: Query): Promise<readonly SurveyedSchema[]> {
  return query<SurveyedSchema>(`SELECT nspname AS name,
      bool_or(relname = '${ownSchemaMarker}') AS "isOwn",
      has_schema_privilege(n.oid, 'USAGE') AS "isUsable",
      nspname = ANY (current_schemas(false)) AS "isOnPath",
      coalesce(array_agg(relname::text) FILTER (WHERE attname IS NOT NULL
        AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')), '{}') AS readable
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      LEFT JOIN pg_attribute ON attrelid = c.oid AND attname = 'service'
    WHERE relkind = 'r' AND relpersistence <> 't'
      AND (relname = 'schema_versions' OR relname LIKE 'holdfast\\_%')
    GROUP BY n.oid, nspname ORDER BY array_position(current_schemas(false), nspname), nspname`);
}

async function rowsOf<Row>(
  query: Query,
  schema: SurveyedSchema | undefined,
  table: string,
): Promise<readonly Row[]> {
  if (!schema?.readable.includes(table)) return [];
  return query<Row>(`SELECT * FROM ${quoteIdentifier(schema.name)}.${table}`);
}

export const recordsIn = (
  query: Query,
  schema: SurveyedSchema | undefined,
): Promise<readonly ServiceRecord[]> => rowsOf(query, schema, recordTable);

/** Returns how many migrations each service or library has applied in the schema. */
export async function versionsIn(
  query: Query,
  schema: SurveyedSchema | undefined,
): Promise<Map<string, number>> {
  const rows = await rowsOf<{ service: string; version: number }>(query, schema, 'schema_versions');
  return new Map(rows.map(({ service, version }) => [service, version]));
}

/** Whether the service has applied a migration in the schema, or has jobs, events or keys there. */
export async function hasDataIn(
  query: Query,
  schema: SurveyedSchema,
  tenant: ServiceTableFilter,
): Promise<boolean> {
  const owners = [...(await versionsIn(query, schema)).keys()];
  if (owners.some((owner) => mayMigrationsOwnServiceTables(tenant, owner))) return true;

  for (const table of schema.readable.filter((name) => name !== recordTable)) {
    const qualified = `${quoteIdentifier(schema.name)}.${quoteIdentifier(table)}`;
    const rows = await query(`SELECT FROM ${qualified} WHERE service = $1 LIMIT 1`, tenant.service);
    if (rows.length > 0) return true;
  }
  return false;
}

/** The service's record counts as its tables. The tables of Holdfast count only if they have rows of it. */
export async function hasTablesInAny(
  query: Query,
  schemas: readonly SurveyedSchema[],
  service: string,
): Promise<boolean> {
  for (const schema of schemas) {
    const record = (await recordsIn(query, schema)).find((each) => each.service === service);
    if (record !== undefined && record.state !== 'provisional') return true;
    if (await hasDataIn(query, schema, { service })) return true;
  }
  return false;
}

export async function isSchemaEmpty(query: Query, schema: string): Promise<boolean> {
  const select = `SELECT FROM pg_depend JOIN pg_namespace n ON n.oid = refobjid
    WHERE refclassid = 'pg_namespace'::regclass AND deptype = 'n' AND nspname = $1 LIMIT 1`;
  return (await query(select, schema)).length === 0;
}

/** Returns those of these relations that exist in the schema. */
export async function existingTables(
  query: Query,
  schema: string,
  names: readonly string[],
): Promise<string[]> {
  if (names.length === 0) return [];
  const select = `SELECT relname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
    WHERE nspname = $1 AND relname = ANY ($2)`;
  return (await query<{ relname: string }>(select, schema, names)).map(({ relname }) => relname);
}
