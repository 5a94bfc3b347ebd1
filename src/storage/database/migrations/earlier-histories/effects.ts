/**
 * Judges whether statements could undo earlier ones, where a name or a comment leaves that open. It reads
 * only the beginnings of statements, so its result never drops a statement without a second sign.
 */
import { stripSqlLiteralsAndComments } from '../../sql-text.ts';
import { splitSqlStatements } from '../statements.ts';
import { wasStatementOpen } from './former-splitting.ts';

/** From the effect that is least like an undo to the one that is most like it. */
const effects = ['nothing', 'creates', 'inserts', 'changes', 'removes', 'undoes'] as const;

/** `creates` and `inserts` mean that the statements cannot be restoring what the earlier ones removed. */
export type ScriptEffect = (typeof effects)[number];

export const exceeds = (effect: ScriptEffect, limit: ScriptEffect): boolean =>
  effects.indexOf(effect) > effects.indexOf(limit);

interface SchemaObject {
  readonly kind: string;
  readonly name: string;
  /** The table of a column, a constraint, a trigger or a policy, if the statement names it. */
  readonly table?: string | undefined;
}

interface Statement {
  readonly index: number;
  readonly text: string;
  /** In lower case, without comments, quotes or the text of strings. */
  readonly outline: string;
  readonly created: readonly SchemaObject[];
  readonly dropped: readonly SchemaObject[];
}

/** Between `start` and `end` a script has created everything, and dropped none of it. */
export interface SelfUndo {
  /** An object that the script drops unused, such as "table users". */
  readonly object: string;
  readonly start: number;
  readonly end: number;
}

const kinds = 'table|view|index|type|domain|sequence|schema|extension|trigger|policy|function|procedure';
const modifiers = '(?:(?:or replace|unique|materialized|virtual|unlogged|constraint) )*';
const conditions = '(?:concurrently )?(?:if (?:not )?exists )?';
const identifier = '[\\p{L}\\d_$.]+';

const createStatement = new RegExp(`^create ${modifiers}(${kinds}) ${conditions}(${identifier})`, 'u');
const dropStatement = new RegExp(`^drop ${modifiers}(${kinds}) ${conditions}(.+)`, 'u');
const alterStatement = new RegExp(`^alter table ${conditions}(?:only )?(${identifier}) (.+)`, 'u');
const alterAction = new RegExp(`^ ?(add|drop) (column |constraint )?${conditions}(${identifier})`, 'u');

const destructive = /\b(drop|delete from|truncate|rename)\b/;
const inert = /^(begin|start|commit|end|set|pragma|comment on|grant|analyze)\b/;

/** What `later` does, given that it follows `earlier`. */
export function effectOf(later: string, earlier: string): ScriptEffect {
  const selfUndo = selfUndoOf(`${earlier}\n;${later}`);
  const boundary = earlier.length;
  if (selfUndo !== undefined && selfUndo.start <= boundary && boundary <= selfUndo.end) return 'undoes';

  const earlierStatements = statementsOf(earlier);
  const earlierCode = earlierStatements.map(({ text }) => text.toLowerCase()).join(';');
  const effect = statementsOf(later)
    .map((statement) => statementEffectOf(statement, earlierCode))
    .reduce((greatest, each) => (exceeds(each, greatest) ? each : greatest), 'nothing');

  const isAddition = effect === 'creates' || effect === 'inserts';
  return isAddition && dropsForGood(earlierStatements) ? 'changes' : effect;
}

/** A drop also takes away things that it does not name, such as the indexes of a column. */
function dropsForGood(statements: readonly Statement[]): boolean {
  const created = new Set(statements.flatMap((each) => each.created).map(({ name }) => name));
  return statements.some(({ outline, dropped }) => {
    const dropsProperty = dropped.length === 0 && /^alter .*\bdrop\b/.test(outline);
    return dropsProperty || dropped.some(({ name }) => !created.has(name));
  });
}

function statementEffectOf({ outline, created }: Statement, earlierCode: string): ScriptEffect {
  if (destructive.test(outline)) return 'removes';
  if (inert.test(outline)) return /^(grant|comment)/.test(outline) ? 'inserts' : 'nothing';

  if (created.length > 0) {
    const mayRestore = created.some(({ name }) => mentions(earlierCode, name));
    const altersToo = outline.startsWith('alter') && /, ?alter /.test(outline);
    return mayRestore || altersToo ? 'changes' : 'creates';
  }

  const isPlainInsert = outline.startsWith('insert into ') && !/\bupdate\b/.test(outline);
  return isPlainInsert && !/\b(delete|truncate)\b/.test(earlierCode) ? 'inserts' : 'changes';
}

/**
 * Finds out whether a script drops again all that it creates. A rebuild leaves a table behind, and a scratch
 * table is used before it is dropped, so neither counts.
 */
export function selfUndoOf(script: string): SelfUndo | undefined {
  if (!/\bdrop\b/i.test(script)) return undefined;

  const statements = statementsOf(script);
  const lifetimes = mainObjectsOf(statements).map(({ object, creation }) => {
    const later = statements.filter(({ index }) => index > creation.index);
    const drop = later.find(({ dropped }) => dropped.some((each) => takesAway(each, object)));
    const between = later.filter(({ index }) => index < (drop?.index ?? 0));
    return { object, creation, drop, between };
  });
  if (lifetimes.some(({ drop }) => drop === undefined)) return undefined;

  const unused = lifetimes.find(
    ({ object, creation, between }) => !between.some((each) => mayUse(each, object, creation)),
  );
  if (unused === undefined) return undefined;

  return {
    object: `${unused.object.kind} ${unused.object.name}`,
    start: unused.creation.index + unused.creation.text.length,
    end: unused.drop?.index ?? script.length,
  };
}

/**
 * An undo often leaves a type or an extension behind, and drops an index with its table, so tables and
 * columns decide if there are any. Routines never do, because several can have one name.
 */
function mainObjectsOf(statements: readonly Statement[]): { object: SchemaObject; creation: Statement }[] {
  const all = statements.flatMap((creation) => creation.created.map((object) => ({ object, creation })));
  const holdingData = all.filter(({ object }) => holdsData(object));
  if (holdingData.length > 0) return holdingData;
  return all.filter(({ object }) => object.kind !== 'function' && object.kind !== 'procedure');
}

const holdsData = ({ kind }: SchemaObject): boolean => kind === 'table' || kind === 'column';

function takesAway(dropped: SchemaObject, object: SchemaObject): boolean {
  if (dropped.kind === 'table' && dropped.name === object.table) return true;
  if (dropped.kind === 'schema' && object.name.startsWith(`${dropped.name}.`)) return true;

  const isOfSameTable = dropped.table === undefined || dropped.table === object.table;
  return dropped.kind === object.kind && dropped.name === object.name && isOfSameTable;
}

function mayUse(statement: Statement, object: SchemaObject, creation: Statement): boolean {
  const { text, outline, created, dropped } = statement;
  const isDefinition = created.length + dropped.length > 0 && !/^create table .*\bselect\b/.test(outline);
  if (isDefinition || inert.test(outline)) return false;

  // An index or a trigger serves statements that do not name it, and a routine can use anything.
  if (!holdsData(object) || /^(select|do|call)\b/.test(outline)) return true;
  if (!mentions(text.toLowerCase(), object.name)) return false;

  const isAssertion = /\bcheck\b/.test(creation.outline) && /\bselect\b/.test(outline);
  if (isAssertion || /\brename\b|\bset schema\b/.test(outline)) return true;

  const target =
    object.kind === 'table'
      ? /^(?:insert.*? into|update|alter table) ([^ (]+)/
      : / (?:set|alter(?: column)?) (\w+)/;
  return unqualified(target.exec(outline)?.[1] ?? '') !== object.name;
}

function mentions(code: string, name: string): boolean {
  const lastPart = name.slice(name.lastIndexOf('.') + 1);
  // An outline has an underscore for each character of a quoted name that is no letter or digit.
  return new RegExp(`(?<!\\w)${lastPart.replaceAll(/[_$]/g, '[^a-z\\d]')}(?!\\w)`).test(code);
}

const unqualified = (name: string): string => name.replace(/^(public|main)\./, '');

function statementsOf(script: string): Statement[] {
  let end = 0;
  return splitSqlStatements(script, wasStatementOpen).map((text) => {
    const index = script.indexOf(text, end);
    end = index + text.length;

    const outline = stripSqlLiteralsAndComments(text).replaceAll(/[`[\]]/g, '');
    return { index, text, outline, created: createdBy(outline), dropped: droppedBy(outline) };
  });
}

function createdBy(outline: string): SchemaObject[] {
  const [, kind, name] = createStatement.exec(outline) ?? [];
  if (kind === undefined || name === undefined) return alteredBy(outline, 'add');
  return [objectOf(kind, name, outline)];
}

function droppedBy(outline: string): SchemaObject[] {
  const [, kind, names] = dropStatement.exec(outline) ?? [];
  if (kind === undefined || names === undefined) return alteredBy(outline, 'drop');
  return names.split(/ ?, ?/).map((each) => objectOf(kind, each.split(/[ (]/)[0] ?? '', outline));
}

function objectOf(kind: string, name: string, outline: string): SchemaObject {
  const table = kind === 'trigger' || kind === 'policy' ? / on ([^ (]+)/.exec(outline)?.[1] : undefined;
  return { kind, name: unqualified(name), table: table && unqualified(table) };
}

function alteredBy(outline: string, verb: 'add' | 'drop'): SchemaObject[] {
  const [, table = '', actions = ''] = alterStatement.exec(outline) ?? [];
  return actions.split(',').flatMap((action) => {
    const [, actionVerb, keyword = 'column', name = ''] = alterAction.exec(action) ?? [];
    if (actionVerb !== verb) return [];

    const isUnnamedConstraint = ['primary', 'foreign', 'unique', 'check'].includes(name);
    return { kind: isUnnamedConstraint ? 'constraint' : keyword.trim(), name, table: unqualified(table) };
  });
}
