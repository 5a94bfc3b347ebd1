import type { CatalogColumn, CatalogTable } from '../scratch/catalog.ts';
import type { RowChanges } from '../scratch/row-changes.ts';
import { breakingChange, type ReleaseChange, warningReleaseChange } from './change.ts';
import { isWidenedType } from './column-types.ts';
import { checkOldCode, droppedChange, idPartOf, removeLater } from './sql-changes.ts';

const needsValue = 'It needs a value, which the writes of old instances may lack.';
const giveDefault = 'Give it a default, or allow NULL.';

/** Without `rows`, only the definitions are compared. */
export function compareColumns(
  subject: string,
  before: CatalogTable,
  after: CatalogTable,
  rows: RowChanges | undefined,
): ReleaseChange[] {
  const idOf = ({ name }: CatalogColumn): string => `column:${subject}.${idPartOf(name)}`;
  const isStored = before.query === null && after.query === null;

  const changed = before.columns.flatMap((old) => {
    const id = idOf(old);
    const current = after.columns.find(({ name }) => name === old.name);
    if (current === undefined) return [droppedChange(id)];

    const types = compareType(id, old, current);
    if (!isStored) return types;

    const values = rows === undefined ? [] : compareValues(id, old, current, rows);
    const all = [...types, ...values, ...compareWrites(id, old, current)];
    const breaking = all.filter(({ severity }) => severity === 'breaking');
    return breaking.length > 0 ? breaking : all;
  });

  // A renamed column is reported under its old name.
  const isNew = ({ name, identity }: CatalogColumn): boolean =>
    before.columns.every((old) => old.name !== name && old.identity !== identity);
  const added = after.columns.filter(isNew).flatMap((column) => describeAdded(idOf(column), column));
  return [...changed, ...added];
}

function describeAdded(id: string, column: CatalogColumn): ReleaseChange[] {
  if (isRequired(column)) return [breakingChange(id, needsValue, giveDefault)];

  if (column.isGenerated && !column.counter) {
    const problem = 'It is computed, which may fail for stored rows or for writes of old instances.';
    return [warningReleaseChange(id, problem, checkOldCode)];
  }
  return [];
}

const isRequired = (column: CatalogColumn): boolean => column.isNotNull && column.default === null;

function compareType(id: string, old: CatalogColumn, current: CatalogColumn): ReleaseChange[] {
  const { labels } = current;
  const keepsDimensions = old.type.endsWith('[]') === current.type.endsWith('[]');
  if (old.labels !== null && labels !== null && keepsDimensions) {
    const lost = old.labels.filter((label) => !labels.includes(label));
    const problem = `Its type ${old.type} loses '${lost.join("', '")}', which old instances may still use.`;
    if (lost.length > 0) return [breakingChange(id, problem, removeLater)];

    const keepsOrder = String(labels.filter((label) => old.labels?.includes(label))) === String(old.labels);
    const reordering = `The values of its type ${old.type} change their order or their meaning.`;
    return keepsOrder ? [] : [warningReleaseChange(id, reordering, checkOldCode)];
  }

  if (isWidenedType(old.type, current.type)) return [];
  const problem = `Its type changes from ${old.type} to ${current.type} under old code.`;
  const remedy = 'Add a column of the new type, and write both until no release reads the old one.';
  return [breakingChange(id, problem, remedy)];
}

function compareValues(
  id: string,
  old: CatalogColumn,
  current: CatalogColumn,
  rows: RowChanges,
): ReleaseChange[] {
  const isReplaced = old.identity !== current.identity && !current.isGenerated;
  if (isReplaced && !rows.sources.has(current.identity))
    return [
      breakingChange(id, 'Another column takes its name, and its values are not copied.', removeLater),
    ];

  const isInexactCopy = isReplaced && rows.sources.get(current.identity) !== old.identity;
  if (!isInexactCopy && !rows.rewrittenColumns.has(old.identity)) return [];
  return [warningReleaseChange(id, 'Its stored values may change under old code.', checkOldCode)];
}

function compareWrites(id: string, old: CatalogColumn, current: CatalogColumn): ReleaseChange[] {
  if (!old.isNotNull && current.isNotNull) {
    const remedy = 'Release code that always writes it first, and add NOT NULL in a later release.';
    return [breakingChange(id, needsValue, remedy)];
  }
  if (isRequired(current) && !isRequired(old)) return [breakingChange(id, needsValue, giveDefault)];

  const problems: string[] = [];
  if (!old.isGenerated && current.isGenerated) {
    const problem = 'It becomes generated, so it refuses a value from an old instance.';
    if (old.default === null) return [breakingChange(id, problem, removeLater)];
    problems.push(problem);
  }

  if (old.isNotNull && !current.isNotNull)
    problems.push('It may be NULL, which old instances do not expect.');
  if (old.counter && current.counter && old.counter !== current.counter)
    problems.push('Another sequence numbers it, which repeats stored numbers unless it is advanced.');
  if (old.collation !== current.collation)
    problems.push('Its collation changes, and so do its comparisons.');
  if (!isRequired(old) && defaultOf(old) !== defaultOf(current))
    problems.push(`Its default changes from ${defaultOf(old)} to ${defaultOf(current)}.`);
  return problems.map((problem) => warningReleaseChange(id, problem, checkOldCode));
}

/** PostgreSQL prints a constant with a cast to the type that the column had at the time. */
const defaultOf = (column: CatalogColumn): string =>
  column.default?.replace(/(?<=')::[\w ".]+$/, '') ?? 'NULL';
