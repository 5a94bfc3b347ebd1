import type { CatalogRule, CatalogTable } from '../scratch/catalog.ts';
import type { MigrationReplay } from '../scratch/replay.ts';
import type { RowChanges } from '../scratch/row-changes.ts';
import { breakingChange, type ReleaseChange, warningReleaseChange } from './change.ts';
import { compareColumns } from './columns.ts';
import { checkOldCode, droppedChange, excerptOf, idPartOf } from './sql-changes.ts';

/** Old code finds a table by its name. The identity tells whether the same rows are behind that name. */
export function compareCatalogs(
  service: string,
  { before, after, rows }: MigrationReplay,
): ReleaseChange[] {
  const lasting = before.tables.filter(({ isTemporary }) => !isTemporary);
  const tables = lasting.flatMap((old) => {
    const subject = `${service}.${idPartOf(old.name)}`;
    const current = after.tables.find(({ schema, name }) => schema === old.schema && name === old.name);
    return current === undefined
      ? [droppedChange(`table:${subject}`)]
      : compareTable(subject, old, current, rows);
  });

  const objects = before.objects.flatMap(({ name, title, definition }) => {
    const current = after.objects.find((each) => each.title === title);
    if (current?.definition === definition) return [];

    const change = current === undefined ? 'is dropped or renamed' : 'changes';
    const problem = `The ${title} ${change}, and old instances may still use it.`;
    return [warningReleaseChange(`object:${service}.${idPartOf(name)}`, problem, checkOldCode)];
  });

  return [...tables, ...objects];
}

function compareTable(
  subject: string,
  old: CatalogTable,
  current: CatalogTable,
  rows: RowChanges,
): ReleaseChange[] {
  const id = `table:${subject}`;
  const isReplaced = old.query === null && current.query === null && old.identity !== current.identity;
  const isFilled = current.columns.some(({ identity }) => rows.sources.has(identity));
  const losesRows = isReplaced && !isFilled;
  const changes = compareColumns(subject, old, current, losesRows ? undefined : rows);

  if (losesRows) {
    const problem = 'Another table takes its name, and its rows are not copied.';
    changes.push(breakingChange(id, problem, 'Keep the table, or copy its rows with INSERT ... SELECT.'));
  }
  if (rows.tablesWithDeletions.has(old.identity))
    changes.push(warningReleaseChange(id, 'Stored rows are deleted.', checkOldCode));

  if (old.query === null && current.query !== null) {
    const problem = 'It becomes a view, which may show other rows or refuse writes.';
    return [...changes, warningReleaseChange(id, problem, checkOldCode)];
  }
  if (old.query !== current.query)
    changes.push(warningReleaseChange(id, 'Its query changes, so it may show other rows.', checkOldCode));

  return [...changes, ...addedRules(id, old, current), ...removedRules(id, old, current)];
}

const hasColumn = (table: CatalogTable, name: string): boolean =>
  table.columns.some((column) => column.name === name);

const equalRules = (table: CatalogTable, rule: CatalogRule): CatalogRule[] =>
  table.rules.filter(({ definition }) => definition === rule.definition);

function addedRules(id: string, old: CatalogTable, current: CatalogTable): ReleaseChange[] {
  // Old code leaves NULL in a new column, and NULL passes every constraint that does not test for it.
  const staysNull = (name: string): boolean =>
    !hasColumn(old, name) && current.columns.find((column) => column.name === name)?.default === null;
  const testsForNull = /\bis\b|\bcoalesce\b|(?<!set )null/i;
  const isHarmless = ({ columns, definition }: CatalogRule): boolean =>
    columns.length > 0 && columns.every(staysNull) && !testsForNull.test(definition);

  const added = current.rules.filter((rule) => equalRules(old, rule).length === 0 && !isHarmless(rule));
  return added.map(({ kind, definition }) => {
    const title = `The new ${kind} "${excerptOf(definition)}"`;
    if (kind !== 'constraint')
      return warningReleaseChange(id, `${title} applies to old instances too.`, checkOldCode);

    return warningReleaseChange(
      id,
      `${title} may refuse stored rows, or writes of old instances.`,
      'Check the stored rows, and release code that keeps the rule first.',
    );
  });
}

function removedRules(id: string, old: CatalogTable, current: CatalogTable): ReleaseChange[] {
  // A column that is gone is reported itself.
  const rules = old.rules.filter(({ columns }) => columns.every((name) => hasColumn(current, name)));

  return rules.flatMap((rule) => {
    const kept = equalRules(current, rule);
    const title = `The ${rule.kind} "${excerptOf(rule.definition)}"`;
    if (kept.length === 0)
      return [
        warningReleaseChange(id, `${title} is gone, and old instances may rely on it.`, checkOldCode),
      ];

    if (!rule.name || kept.some(({ name }) => name === rule.name)) return [];
    const problem = `${title} loses the name ${rule.name}, which ON CONFLICT or an error handler may use.`;
    return [warningReleaseChange(id, problem, checkOldCode)];
  });
}
