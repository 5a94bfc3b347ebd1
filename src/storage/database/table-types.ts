import { createQueryId, type KyselyPlugin, sql } from 'kysely';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { type DatabaseDefinition, openDatabase } from './open.ts';
import { inMemory } from './place.ts';
import type { DatabaseHost } from './retry.ts';
import { placeholders } from './values/types.ts';

interface Column {
  readonly table: string;
  readonly name: string;
  readonly type: string;
  readonly isNullable: number;
  /** An insert may omit the column. */
  readonly hasDefault: number;
  /** The column is declared `GENERATED ALWAYS AS`, and cannot be written. */
  readonly isComputed: number;
}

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
  [placeholders.timestamp.sqlite]: 'Date',
  [placeholders.date.sqlite]: 'string',
  [placeholders.boolean.sqlite]: 'boolean',
  [placeholders.json.sqlite]: 'string | number | boolean | object',
  [placeholders.bytes.sqlite]: 'Uint8Array',
};

/** A type that the two databases read differently is the union of both. */
const ordinaryTypes: readonly (readonly [RegExp, string])[] = [
  [/^((small|big)?int(eger|[248])?|double precision|real|float[48]?)$/, 'number'],
  [/^(text|uuid|date|time|(var)?char(acter)?( varying)?)$/, 'string'],
  [/^(numeric|decimal)$/, 'number | string'],
  [/^bool(ean)?$/, 'boolean | number'],
  [/^(timestamp|datetime)/, 'Date | string'],
  [/^(blob|bytea)$/, 'Uint8Array'],
];

/**
 * Returns a TypeScript module that exports the `Tables` of a service. The migrations run on an empty SQLite
 * database in memory, so no stored data is touched and the result is the same on every machine.
 */
export async function tableTypes(
  owner: string,
  { migrations, plugins = [] }: DatabaseDefinition,
  host: DatabaseHost,
): Promise<string> {
  const database = await openDatabase({ file: inMemory }, { host, schema: { owner, migrations } }).catch(
    (error: unknown) => {
      const text = `The types come from running the migrations on SQLite: ${describeError(error)}`;
      throw new HoldfastError('failed_precondition', text);
    },
  );
  const { rows } = await sql
    .raw<Column>(columnsSql)
    .execute(database)
    .finally(() => database.destroy());
  const lines: string[] = [];
  for (const [table, columns] of Map.groupBy(rows, (column) => column.table)) {
    lines.push(`  ${await keyOf(table, plugins)}: {`);
    for (const column of columns)
      lines.push(`    ${await keyOf(column.name, plugins)}: ${typeOf(column)};`);
    lines.push('  };');
  }
  const imports = ['Generated', 'GeneratedAlways'].filter((name) =>
    lines.some((line) => line.includes(`: ${name}<`)),
  );
  return [
    '// Written by `holdfast db types` from the migrations. Do not edit it.',
    ...(imports.length > 0 ? [`import type { ${imports.join(', ')} } from 'holdfast';`] : []),
    '',
    'export interface Tables {',
    ...lines,
    '}\n',
  ].join('\n');
}

function typeOf({ type, isNullable, hasDefault, isComputed }: Column): string {
  const name = type.replace(/ ?\(.*\)/, '');
  const known = portableTypes[name] ?? ordinaryTypes.find(([pattern]) => pattern.test(name))?.[1];
  const value = known === undefined ? 'unknown' : `${known}${isNullable ? ' | null' : ''}`;
  if (isComputed) return `GeneratedAlways<${value}>`;
  return hasDefault ? `Generated<${value}>` : value;
}

/** Plugins such as `CamelCasePlugin` rename the keys of a row, and queries use the new names. */
async function keyOf(name: string, plugins: readonly KyselyPlugin[]): Promise<string> {
  let rows: Record<string, unknown>[] = [{ [name]: null }];
  for (const plugin of plugins) {
    ({ rows } = await plugin.transformResult({ result: { rows }, queryId: createQueryId() }));
  }
  const [key = name] = Object.keys(rows[0] ?? {});
  return /^[A-Za-z_$][\w$]*$/.test(key) ? key : JSON.stringify(key);
}
