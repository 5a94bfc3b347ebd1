import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import type { DatabaseDefinition } from '../open.ts';
import type { DatabaseClockAndRandom } from '../retry.ts';
import type { TypedColumn } from './column.ts';
import { isColumnAddressableByRowKey, rowKeyForColumn } from './names.ts';
import { introspectPostgresColumns } from './postgres-columns.ts';
import { introspectSqliteColumns } from './sqlite-columns.ts';

export interface TableTypesOptions {
  readonly host: DatabaseClockAndRandom;
  /** The PostgreSQL server to read the types from. */
  readonly postgres?: string | undefined;
  /** The PostgreSQL server to read the types from if the migrations do not run on SQLite. */
  readonly fallback?: string | undefined;
}

export interface GeneratedTableTypes {
  readonly source: string;
  readonly warnings: readonly string[];
}

const importableTypes = ['DateColumn', 'Generated', 'GeneratedAlways', 'TimestampColumn'];

/**
 * Returns a TypeScript module that exports the `Tables` of a service. The migrations run on an empty
 * database, so no stored data is touched.
 */
export async function generateTableTypes(
  owner: string,
  definition: DatabaseDefinition,
  options: TableTypesOptions,
): Promise<GeneratedTableTypes> {
  const { plugins = [] } = definition;
  const lines: string[] = [];
  const warnings: string[] = [];
  const usedTypes = new Set<string>();

  const all = await readColumns(owner, definition, options);
  for (const [table, columns] of Map.groupBy(all, (column) => column.table)) {
    const tableKey = await rowKeyForColumn(table, plugins);
    lines.push(`  ${quoted(tableKey)}: {`);
    for (const column of columns) {
      const key = await rowKeyForColumn(column.name, plugins);
      if (isColumnAddressableByRowKey(column, { table: tableKey, name: key }, plugins)) {
        const type = typeOf(column);
        for (const name of type.split(/[<>| ]/)) usedTypes.add(name);
        lines.push(`    ${quoted(key)}: ${type};`);
        continue;
      }
      lines.push(
        `    // ${quoted(column.name)} is left out: the plugins give it no name that leads back to it.`,
      );
      warnings.push(
        `${table}.${column.name} is left out, because the plugins read it as ${tableKey}.${key} ` +
          'and query that under another name. ' +
          'Rename it, or set an option such as underscoreBeforeDigits of CamelCasePlugin.',
      );
    }
    lines.push('  };');
  }

  const imports = importableTypes.filter((name) => usedTypes.has(name));
  const source = [
    '// Written by `holdfast db types` from the migrations. Do not edit it.',
    ...(imports.length > 0 ? [`import type { ${imports.join(', ')} } from 'holdfast';`] : []),
    '',
    'export interface Tables {',
    ...lines,
    '}\n',
  ].join('\n');
  return { source, warnings };
}

async function readColumns(
  owner: string,
  definition: DatabaseDefinition,
  { host, postgres, fallback }: TableTypesOptions,
): Promise<TypedColumn[]> {
  if (postgres !== undefined) return introspectPostgresColumns(owner, definition, host, postgres);
  try {
    return await introspectSqliteColumns(owner, definition, host);
  } catch (error) {
    if (fallback !== undefined) return introspectPostgresColumns(owner, definition, host, fallback);
    const text =
      `The types come from running the migrations on SQLite: ${describeError(error)}\n` +
      "If they are for PostgreSQL, give the database engine: 'postgresql', or add --postgres <url>.";
    throw new HoldfastError('failed_precondition', text);
  }
}

function typeOf({ type, isNullable, hasDefault, isComputed }: TypedColumn): string {
  const value = type === undefined ? 'unknown' : `${type}${isNullable ? ' | null' : ''}`;
  if (isComputed) return `GeneratedAlways<${value}>`;
  return hasDefault ? `Generated<${value}>` : value;
}

const quoted = (key: string): string => (/^[A-Za-z_$][\w$]*$/.test(key) ? key : JSON.stringify(key));
