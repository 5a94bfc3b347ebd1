import { sql } from 'kysely';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { type DatabaseDefinition, openDatabase } from '../open.ts';
import type { DatabaseClockAndRandom } from '../retry.ts';
import { columnTypePlaceholders } from '../values/types.ts';
import { jsonColumnTypeScriptType, type TypedColumn } from './column.ts';

interface Row extends Omit<TypedColumn, 'type'> {
  readonly declared: string;
  /** The base type, with any domains resolved. The name of an array type begins with an underscore. */
  readonly base: string;
  readonly labels: string[];
}

/** A busy server can exceed the default when it creates a database, or reads the catalog. */
const statementTimeoutMs = 60_000;

const columnsSql = `WITH RECURSIVE bases (oid, base) AS (
    SELECT oid, oid FROM pg_type WHERE typtype != 'd'
    UNION ALL SELECT t.oid, b.base FROM pg_type t JOIN bases b ON t.typbasetype = b.oid)
  SELECT CASE WHEN pg_table_is_visible(c.oid) THEN relname::text ELSE nspname || '.' || relname END
      AS "table",
    attname AS name, t.typname AS declared, base.typname AS base,
    ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = base.oid ORDER BY enumsortorder) AS labels,
    NOT (attnotnull OR t.typnotnull) AS "isNullable",
    atthasdef OR attidentity != '' OR t.typdefault IS NOT NULL AS "hasDefault",
    attgenerated != '' AS "isComputed"
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
    JOIN pg_type t ON t.oid = atttypid JOIN bases b ON b.oid = t.oid JOIN pg_type base ON base.oid = b.base
  WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND NOT relispartition
    AND nspname !~ '^(pg_|information_schema$)' AND relname !~ '^(holdfast_|schema_versions$)'
    AND NOT EXISTS (SELECT FROM pg_depend
      WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
  ORDER BY relname, nspname, attnum`;

/** The types that the driver parses. It returns every other type as text, including arrays of enums. */
const parsedTypes: readonly (readonly [RegExp, string | undefined])[] = [
  [/^(int[248]|float[48]|oid)$/, 'number'],
  [/^_(int[24]|float[48]|oid|numeric)$/, 'number[]'],
  [/^bool$/, 'boolean'],
  [/^_bool$/, 'boolean[]'],
  [/^timestamp(tz)?$/, 'TimestampColumn'],
  [/^date$/, 'DateColumn'],
  [/^_timestamp(tz)?$/, 'Date[]'],
  [/^bytea$/, 'Uint8Array'],
  [/^_bytea$/, 'Uint8Array[]'],
  [
    /^_(text|varchar|bpchar|uuid|int8|date|time|timetz|inet|cidr|macaddr|money|numrange|regproc)$/,
    'string[]',
  ],
  [/^(_?(jsonb?|interval|point)|circle)$/, undefined],
];

/** Runs the migrations in a temporary database on the server of `url`, and lists its columns. */
export async function introspectPostgresColumns(
  owner: string,
  { migrations }: DatabaseDefinition,
  host: DatabaseClockAndRandom,
  url: string,
): Promise<TypedColumn[]> {
  const name = `holdfast_types_${host.random.u32()}_${host.random.u32()}`;
  const server = await openDatabase({ url }, { host, statementTimeoutMs });
  try {
    await sql`CREATE DATABASE ${sql.id(name)} TEMPLATE template0`
      .execute(server)
      .catch((error: unknown) => {
        const advice = 'Name a server on which you may create one: --postgres <url>';
        const text = `A temporary database cannot be created: ${describeError(error)}. ${advice}`;
        throw new HoldfastError('failed_precondition', text);
      });

    const place = { url: withDatabase(url, name) };
    const database = await openDatabase(place, { host, statementTimeoutMs, schema: { owner, migrations } });
    const { rows } = await sql
      .raw<Row>(columnsSql)
      .execute(database)
      .finally(() => database.destroy());
    return rows.map((row) => ({ ...row, type: typeOf(row) }));
  } finally {
    await sql`DROP DATABASE IF EXISTS ${sql.id(name)} WITH (FORCE)`.execute(server).catch(() => {});
    await server.destroy();
  }
}

/**
 * Returns the URL with another database. A parameter that names the database would override the path, and
 * send the migrations to the user's own database.
 */
function withDatabase(url: string, name: string): string {
  const [, server = '', query = ''] = /^(\w+:\/\/[^/?#]*)[^?#]*\??([^#]*)/.exec(url) ?? [];
  const isKept = (pair: string): boolean =>
    !/^(dbname|database)?$/.test(decodeURIComponent(pair.split('=')[0] ?? ''));
  return `${server}/${name}?${query.split('&').filter(isKept).join('&')}`;
}

function typeOf({ declared, base, labels }: Row): string | undefined {
  if (declared === columnTypePlaceholders.json.postgresql) return jsonColumnTypeScriptType;
  if (labels.length > 0) return labels.map((label) => JSON.stringify(label)).join(' | ');

  const parsed = parsedTypes.find(([pattern]) => pattern.test(base));
  return parsed === undefined ? 'string' : parsed[1];
}
