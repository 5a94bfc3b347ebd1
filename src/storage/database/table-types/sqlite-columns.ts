import { sql } from 'kysely';
import { type DatabaseDefinition, openDatabase } from '../open.ts';
import { sqliteInMemoryPath } from '../place.ts';
import type { DatabaseClockAndRandom } from '../retry.ts';
import { columnTypePlaceholders } from '../values/types.ts';
import { jsonColumnTypeScriptType, type TypedColumn } from './column.ts';

const columnsSql = `SELECT t.name AS "table", c.name, lower(c.type) AS type,
    CASE WHEN c."notnull" OR c.pk THEN 0 ELSE 1 END AS "isNullable",
    CASE WHEN c.hidden > 1 THEN 1 ELSE 0 END AS "isComputed",
    CASE WHEN c.dflt_value IS NOT NULL OR c.pk AND instr(upper(m.sql), 'AUTOINCREMENT') THEN 1 ELSE 0 END
      AS "hasDefault"
  FROM pragma_table_list t JOIN sqlite_master m ON m.name = t.name AND m.type != 'trigger',
    pragma_table_xinfo(t.name) c
  WHERE t.schema = 'main' AND t.type != 'shadow' AND c.hidden != 1 AND t.name != 'schema_versions'
    AND t.name NOT GLOB 'sqlite_*' AND t.name NOT GLOB 'holdfast_*'
  ORDER BY t.name, c.cid`;

const portableTypes: Readonly<Record<string, string>> = {
  [columnTypePlaceholders.timestamp.sqlite]: 'TimestampColumn',
  [columnTypePlaceholders.date.sqlite]: 'DateColumn',
  [columnTypePlaceholders.boolean.sqlite]: 'boolean',
  [columnTypePlaceholders.json.sqlite]: jsonColumnTypeScriptType,
  [columnTypePlaceholders.bytes.sqlite]: 'Uint8Array',
};

/**
 * Maps SQL types to TypeScript types. If SQLite and PostgreSQL return different types for a column, the
 * result is the union of both.
 */
const ordinaryTypes: readonly (readonly [RegExp, string])[] = [
  [/^((small|big)?int(eger|[248])?|double precision|real|float[48]?)$/, 'number'],
  [/^date$/, 'DateColumn'],
  [/^(text|uuid|time|(var)?char(acter)?( varying)?)$/, 'string'],
  [/^(numeric|decimal)$/, 'number | string'],
  [/^bool(ean)?$/, 'boolean | number'],
  [/^(timestamp(tz| with(out)? time zone)?|datetime)$/, 'TimestampColumn | string'],
  [/^(blob|bytea)$/, 'Uint8Array'],
];

/** Runs the migrations on an empty database in memory, and lists its columns. */
export async function introspectSqliteColumns(
  owner: string,
  { migrations }: DatabaseDefinition,
  host: DatabaseClockAndRandom,
): Promise<TypedColumn[]> {
  const database = await openDatabase(
    { file: sqliteInMemoryPath },
    { host, schema: { owner, migrations } },
  );
  try {
    const { rows } = await sql.raw<TypedColumn & { type: string }>(columnsSql).execute(database);
    return rows.map((column) => ({ ...column, type: typeOf(column.type) }));
  } finally {
    await database.destroy();
  }
}

function typeOf(declared: string): string | undefined {
  const name = declared.replace(/ ?\(.*\)/, '');
  return portableTypes[name] ?? ordinaryTypes.find(([pattern]) => pattern.test(name))?.[1];
}
