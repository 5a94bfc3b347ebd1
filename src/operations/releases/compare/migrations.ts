import type { DeclaredMigration, DeclaredService } from '../declarations/wire.ts';
import { breakingChange, type ReleaseChange, warningReleaseChange } from './change.ts';
import { parseSqlStatements } from './statements.ts';
import { applyDdlStatements, type SqlColumn, type SqlTable, type SqlTables } from './tables.ts';

const removeLater =
  'Keep it, and add any replacement beside it. Remove it in a release after the last one that uses it.';

export function compareDeclaredMigrations(
  service: string,
  before: DeclaredService,
  after: DeclaredService,
): ReleaseChange[] {
  const idOf = (index: number): string => `migration:${service}.${index + 1}`;
  const edits = before.migrations.flatMap((old, index) =>
    compareApplied(idOf(index), old, index, after.migrations),
  );
  if (edits.length > 0) return edits;

  const added = after.migrations.slice(before.migrations.length);
  const pending = added.flatMap((migration, index) =>
    describePending(idOf(before.migrations.length + index), migration),
  );

  // Applied migrations do not run again, so the existing schema is determined by the old release's version of
  // them.
  const oldTables = tablesAfter(before.migrations);
  const newTables = tablesAfter([...before.migrations, ...added]);
  const tables = [...oldTables].flatMap(([name, old]) =>
    compareTable(`${service}.${name}`, old, newTables.get(name)),
  );
  return [...pending, ...tables];
}

function compareApplied(
  id: string,
  old: DeclaredMigration,
  index: number,
  all: readonly DeclaredMigration[],
): ReleaseChange[] {
  const current = all[index];
  if (current === undefined)
    return [
      breakingChange(
        id,
        'It is removed, although databases have applied it.',
        'Restore it, and append one that undoes it.',
      ),
    ];

  if (current.checksum === old.checksum || current.replaces.includes(old.checksum)) {
    const isEditedFunction =
      old.checksum === 'function' && String(old.statements) !== String(current.statements);
    const problem = 'Its function sends other statements, which databases that have applied it never get.';
    return isEditedFunction && current.checksum === 'function'
      ? [breakingChange(id, problem, 'Restore it, and append a new one.')]
      : [];
  }

  const position = all.findIndex(({ checksum }) => checksum === old.checksum && checksum !== 'function');
  if (position >= 0) {
    const problem = `It moves to position ${position + 1}, so the service would refuse to start.`;
    return [breakingChange(id, problem, 'Move it back, and append new migrations at the end.')];
  }
  const remedy =
    'Restore it, and append a new one. ' +
    `If both texts have the same effect, write it as { up, replaces: ['${old.checksum}'] }.`;
  return [breakingChange(id, 'It is edited, so the service would refuse to start.', remedy)];
}

function describePending(id: string, { isBreaking, statements }: DeclaredMigration): ReleaseChange[] {
  if (isBreaking) {
    const problem =
      'It is marked as breaking, so an old instance cannot start again, and there is no rollback.';
    return [breakingChange(id, problem, 'Take a backup, stop the old instances first, and accept this.')];
  }

  const remedy = 'Run `holdfast simulate --from`.';
  if (statements === undefined)
    return [warningReleaseChange(id, 'Its function needs a database, so it was not checked.', remedy)];

  if (statements.some((sql) => parseSqlStatements(sql).hasUncheckedBlock)) {
    const problem =
      'A DO block in it uses EXECUTE or is not dollar-quoted PL/pgSQL, so it was not checked.';
    return [warningReleaseChange(id, problem, remedy)];
  }
  return [];
}

function tablesAfter(migrations: readonly DeclaredMigration[]): SqlTables {
  const tables: SqlTables = new Map();
  for (const sql of migrations.flatMap(({ statements = [] }) => statements))
    applyDdlStatements(tables, sql);
  return tables;
}

function compareTable(subject: string, old: SqlTable, current: SqlTable | undefined): ReleaseChange[] {
  const id = `table:${subject}`;
  if (current === undefined)
    return [
      breakingChange(id, 'It is dropped or renamed, and old instances may still use it.', removeLater),
    ];
  // If a view has replaced the table, its columns are unknown and cannot be compared.
  if (current.columns.size === 0) return [];

  // A renamed column is reported under its old name.
  const unrenamed = [...current.columns].filter(([, { formerName = '' }]) => !old.columns.has(formerName));
  const names = new Set([...old.columns.keys(), ...unrenamed.map(([name]) => name)]);
  const columns = [...names].flatMap((name) =>
    compareColumn(`column:${subject}.${name}`, old.columns.get(name), current.columns.get(name)),
  );

  const concernsOldColumns = (constraint: string): boolean =>
    constraint.split(' ').some((word) => old.columns.has(word));
  const constraints = [...current.constraints]
    .filter((constraint) => !old.constraints.has(constraint))
    .filter(concernsOldColumns)
    .map((constraint) =>
      warningReleaseChange(
        id,
        `The new constraint "${compact(constraint)}" may refuse stored rows, or writes of old instances.`,
        'Check the stored rows, and release code that keeps the rule first.',
      ),
    );
  return [...columns, ...constraints];
}

const isRequired = (column: SqlColumn | undefined): boolean =>
  column?.isNotNull === true && !column.hasDefault;

function compareColumn(
  id: string,
  old: SqlColumn | undefined,
  current: SqlColumn | undefined,
): ReleaseChange[] {
  if (current === undefined)
    return [
      breakingChange(id, 'It is dropped or renamed, and old instances may still use it.', removeLater),
    ];

  const forbidsNull = old?.isNotNull === false && current.isNotNull;
  if (forbidsNull || (isRequired(current) && !isRequired(old))) {
    const problem = 'It needs a value, which the writes of old instances may lack.';
    const remedy = forbidsNull
      ? 'Release code that always writes it first, and add NOT NULL in a later release.'
      : 'Give it a default, or allow NULL.';
    return [breakingChange(id, problem, remedy)];
  }

  if (old === undefined || isWidened(old.type, current.type)) return [];
  const problem = `Its type changes from ${compact(old.type)} to ${compact(current.type)} under old code.`;
  return [
    breakingChange(
      id,
      problem,
      'Add a column of the new type, and write both until no release reads the old one.',
    ),
  ];
}

const integerSizes: Readonly<Record<string, number>> = {
  smallint: 2,
  int2: 2,
  int: 4,
  integer: 4,
  int4: 4,
  bigint: 8,
  int8: 8,
};

/** Whether every old value fits the new type, and is read as the same JavaScript value. */
function isWidened(from: string, to: string): boolean {
  const lengthOf = (type: string): number =>
    /^(text|varchar|character varying)\b/.test(type)
      ? Number(/\d+/.exec(type)?.[0] ?? Infinity)
      : Number.NaN;
  const isWiderInteger = Number(integerSizes[from]) <= Number(integerSizes[to]);
  const isWiderText = lengthOf(from) <= lengthOf(to);
  return from === to || isWiderInteger || isWiderText || isWiderNumeric(from, to);
}

const numericType = /^(?:numeric|decimal) \( (\d+)(?: , (\d+))? \)$/;

/** The scale must stay, because it decides how values are rounded and printed. */
function isWiderNumeric(from: string, to: string): boolean {
  const [, oldPrecision, oldScale = '0'] = numericType.exec(from) ?? [];
  const [, newPrecision, newScale = '0'] = numericType.exec(to) ?? [];
  return oldScale === newScale && Number(oldPrecision) <= Number(newPrecision);
}

const compact = (words: string): string => words.replaceAll(/(?<=[({]) | (?=[,)}])/g, '');
