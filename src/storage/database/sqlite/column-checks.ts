import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { quoteIdentifier, quoteLiteral } from '../sql-text.ts';
import { type DatabaseColumnMetadata, sqliteColumnsSql } from '../values/catalog.ts';
import { columnTypePlaceholders } from '../values/types.ts';
import type { WarnOnce } from '../warnings.ts';

/**
 * An SQL condition in which `$` stands for the stored value, and a description of the values that the column
 * accepts.
 */
type Rule = readonly [condition: string, expected: string];

/** A value that breaks one of these rules is refused. */
const portableRules: Readonly<Record<string, Rule>> = {
  [columnTypePlaceholders.timestamp.sqlite]: [
    "$ IS strftime('%Y-%m-%dT%H:%M:%fZ', $, '+0 days')",
    'a Date, or {now} as its default',
  ],
  [columnTypePlaceholders.date.sqlite]: ["$ IS date($, '+0 days') AND $ >= '0001'", 'a day as YYYY-MM-DD'],
  [columnTypePlaceholders.boolean.sqlite]: ['$ IN (0, 1)', 'a boolean'],
  [columnTypePlaceholders.json.sqlite]: ['json_valid($)', 'JSON'],
  [columnTypePlaceholders.bytes.sqlite]: ["typeof($) = 'blob'", 'a Uint8Array'],
};

const integerOf = (bits: number): Rule => [
  `typeof($) = 'integer' AND $ BETWEEN ${-(2 ** (bits - 1))} AND ${2 ** (bits - 1) - 1}`,
  `integers of ${bits} bits (BIGINT has 64)`,
];

/**
 * Returns the rule that PostgreSQL would enforce for a column of an ordinary SQL type. Existing tables may
 * hold values that break it, so a violation only causes a warning.
 */
function ordinaryRule({ type, isGenerated }: DatabaseColumnMetadata): Rule | undefined {
  if (isGenerated) return undefined;
  if (/^(integer|int|int4)$/.test(type)) return integerOf(32);
  if (/^(smallint|int2)$/.test(type)) return integerOf(16);
  if (/^(bigint|int8)$/.test(type)) return ["typeof($) = 'integer'", 'integers'];
  if (/^(double precision|float8?)$/.test(type)) return ["typeof($) IN ('real', 'integer')", 'numbers'];
  if (type === 'text') return ["typeof($) = 'text'", 'text'];
  const length = /^(?:varchar|character varying) ?\( ?(\d+) ?\)$/.exec(type)?.[1];
  return length === undefined ? undefined : [`length($) <= ${length}`, `up to ${length} characters`];
}

/** Types whose values are read differently from PostgreSQL, and what to declare instead. */
const replacements: readonly (readonly [RegExp, string])[] = [
  [/^(timestamp|datetime)/, '{timestamp}'],
  [/^bool/, '{boolean}'],
  [/^json/, '{json}'],
  [/^(blob|bytea)$/, '{bytes}'],
  [/^(numeric|decimal|money)/, 'BIGINT in the smallest unit'],
  [/^(real|float4)$/, 'DOUBLE PRECISION'],
  [/^(small|big)?serial$/, '{id}'],
  [/^(char|character) ?(\(|$)|^(uuid|time|interval|)$|\[\]$/, 'TEXT'],
];

/**
 * Checks written values against their columns, since SQLite stores anything anywhere. The checks are
 * temporary triggers: they see raw SQL and computed values too, and they leave the file as it is.
 */
export class SqliteColumnTypeChecks {
  readonly #native: DatabaseSync;
  readonly #warn: WarnOnce;
  readonly #schemaVersion: StatementSync;
  #installedVersion: unknown;
  /** Set if only the tables that this SQL can write have their triggers. */
  #installedFor: string | undefined;

  constructor(native: DatabaseSync, warn: WarnOnce) {
    this.#native = native;
    this.#warn = warn;
    this.#schemaVersion = native.prepare('PRAGMA schema_version');
    native.function('holdfast_warn', (text) => {
      warn(String(text));
      return null;
    });
  }

  /** Whether the triggers match the current schema, which any process may have changed. */
  areInstalledFor(writingSql: string | undefined): boolean {
    const version = this.#schemaVersion.all()[0]?.schema_version;
    return version === this.#installedVersion && writingSql === this.#installedFor;
  }

  /**
   * Must be called outside a transaction, whose rollback would remove the triggers. With `writingSql`, only
   * the tables that it or a trigger names get them, so that a migration's cost does not grow with the schema.
   */
  install(writingSql: string | undefined): void {
    this.remove();
    const version = this.#schemaVersion.all()[0]?.schema_version;
    const columns = this.#columnsNamedIn(writingSql);
    for (const [table, own] of Map.groupBy(columns, (column) => column.table)) {
      if (table === 'schema_versions') continue;
      for (const event of ['INSERT', 'UPDATE']) {
        const checks = own.flatMap((column) => checksOf(column, event));
        if (checks.length === 0) continue;
        // The trigger's name includes the schema version, because an old trigger remains if another process
        // drops its table.
        const name = quoteIdentifier(`holdfast_${event}_${table}_${version}`);
        this.#native.exec(`CREATE TEMP TRIGGER IF NOT EXISTS ${name} AFTER ${event}
          ON main.${quoteIdentifier(table)} BEGIN ${checks.join(' ')} END`);
      }
    }
    for (const { table, name, type } of columns) {
      const instead = replacements.find(([pattern]) => pattern.test(type))?.[1];
      if (instead === undefined) continue;
      const declared = type.toUpperCase() || 'untyped';
      this.#warn(
        `${table}.${name} is ${declared}, which behaves differently on PostgreSQL: use ${instead}.`,
      );
    }
    this.#installedVersion = version;
    this.#installedFor = writingSql;
  }

  #columnsNamedIn(sql: string | undefined): DatabaseColumnMetadata[] {
    if (sql === '') return [];

    const triggersSql = "SELECT coalesce(group_concat(sql), '') FROM sqlite_master WHERE type = 'trigger'";
    const isNamed = `instr((SELECT lower($sql || (${triggersSql}))), lower(t.name))`;
    const select = `${sqliteColumnsSql} AND ($sql IS NULL OR ${isNamed})`;
    return this.#native.prepare(select).all({ $sql: sql ?? null }) as unknown as DatabaseColumnMetadata[];
  }

  /** Removes the check triggers, because a trigger prevents dropping any column that it refers to. */
  remove(): void {
    this.#installedVersion = undefined;
    const select = "SELECT name FROM sqlite_temp_master WHERE type = 'trigger' AND name GLOB 'holdfast_*'";
    for (const { name } of this.#native.prepare(select).all()) {
      this.#native.exec(`DROP TRIGGER IF EXISTS temp.${quoteIdentifier(String(name))}`);
    }
  }
}

function* checksFor(column: DatabaseColumnMetadata, value: string, isChanged: string): Iterable<string> {
  const name = `${column.table}.${column.name}`;
  const warning = (text: string): string => `holdfast_warn(${quoteLiteral(text)})`;
  if (column.isKey && !column.isGenerated) {
    yield `SELECT ${warning(`${name} is a key, for which PostgreSQL refuses NULL.`)} WHERE ${value} IS NULL;`;
  }
  const portable = portableRules[column.type];
  const rule =
    portable ??
    (column.type === 'date' ? portableRules[columnTypePlaceholders.date.sqlite] : ordinaryRule(column));
  if (rule === undefined) return;
  const action = portable
    ? `RAISE(ABORT, ${quoteLiteral(`${name} takes ${rule[1]}.`)})`
    : warning(`${name} was given a value that PostgreSQL refuses or changes: it takes ${rule[1]} there.`);
  const condition = rule[0].replaceAll('$', () => value);
  yield `SELECT ${action} WHERE ${value} IS NOT NULL ${isChanged} AND NOT (${condition});`;
}

function checksOf(column: DatabaseColumnMetadata, event: string): readonly string[] {
  const name = quoteIdentifier(column.name);
  return [
    ...checksFor(column, `NEW.${name}`, event === 'UPDATE' ? `AND NEW.${name} IS NOT OLD.${name}` : ''),
  ];
}
