/** Finds the columns that a statement compares with a time in SQLite's format, from its text alone. */

export interface ComparedColumn {
  /** The name as written, with its qualifiers. */
  readonly reference: string;
  /** The query in which the comparison stands, without its subqueries. */
  readonly query: string;
  /** Whether another query gives this name to a time in SQLite's format, as in `datetime(ends) AS ends`. */
  readonly isAliasOfSqliteTime: boolean;
}

const sqliteTime = /\bcurrent_timestamp\b|\bdatetime ?\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)/g;

/** Parentheses after an operator or a keyword only group, unlike those of a function call. */
const columnInParentheses =
  /(?<=(?:[(,<>=]|\b(?:select|where|having|on|when|and|or|not)) ?)\( ?([\w.]+) ?\)/g;

// In these patterns, § stands for a time in SQLite's format.
const column = String.raw`(?<![\w.])((?:\w+\.)*[a-z_]\w*)(?![\w.]| ?\()`;
const operator = ' ?(?:[<>!=]=|<>|[<>=]| is(?: not)? | (?:not )?between ) ?';
const firstBound = ' (?:not )?between (?:(?! and ).)* and ';
const comparisons = [
  `${column}(?:${operator}|${firstBound})§`,
  `§${operator}${column}`,
  `§${firstBound}${column}`,
].map((source) => new RegExp(source, 'g'));

/** Matches a call of a function that returns one of its arguments as it is. */
const choosingCall = /\b(?:coalesce|ifnull|nullif|min|max) ?\(((?:[^()]|\([^()]*\))*)\)/g;

const isSqliteTime = (argument: string): boolean => argument === '§';
const isColumn = (argument: string): boolean => /^[a-z_][\w.]*$/.test(argument);

/** Takes a statement in lower case, without comments, quotes or the text of strings. */
export function comparedColumnsOf(outline: string): ComparedColumn[] {
  const marked = outline.replaceAll(sqliteTime, '§').replaceAll(/(?<!\w)\( ?(?:select )?§ ?\)/g, '§');
  const queries = queriesOf(marked);

  return queries.flatMap((query) => {
    const aliases = queries.filter((other) => other !== query).flatMap(aliasesOfSqliteTimesIn);
    return [...referencesOf(query)].map((reference) => {
      const name = reference.slice(reference.lastIndexOf('.') + 1);
      return { reference, query, isAliasOfSqliteTime: aliases.includes(name) };
    });
  });
}

const aliasesOfSqliteTimesIn = (query: string): string[] => query.match(/(?<=§ as )\w+/g) ?? [];

/** Splits a statement into the parts that each have their own tables. A subquery leaves `()` behind. */
function queriesOf(outline: string): string[] {
  const subqueries: string[] = [];
  const enclosing: string[] = [];
  let current = '';
  for (const token of outline.split(/([()])/)) {
    if (token === '(') {
      enclosing.push(current);
      current = '';
    } else if (token === ')') {
      const isSubquery = /^ ?(select|with)\b/.test(current);
      if (isSubquery) subqueries.push(current);
      current = `${enclosing.pop() ?? ''}(${isSubquery ? '' : current})`;
    } else {
      current += token;
    }
  }
  return [...subqueries, current].flatMap((query) => query.split(/\b(?=select\b|on conflict\b)/));
}

function referencesOf(query: string): Set<string> {
  // A call such as coalesce(ends, §) may return either, so both readings are checked.
  const readings = [
    withChosenArguments(query, isSqliteTime, isColumn),
    withChosenArguments(query, isColumn, isSqliteTime),
  ].map((reading) =>
    reading
      .replaceAll(columnInParentheses, ' $1 ')
      .replaceAll(/ {2,}/g, ' ')
      // An assignment is not a comparison.
      .replaceAll(/(\bset|(?<=\bset\b.*),) ?\w+ ?= ?§/g, '$1'),
  );

  const matches = readings.flatMap((reading) => comparisons.flatMap((each) => [...reading.matchAll(each)]));
  return new Set(matches.flatMap(([, reference]) => reference ?? []));
}

type IsWanted = (argument: string) => boolean;

/** Replaces each choosing call with one of its arguments: a preferred one, or else an accepted one. */
function withChosenArguments(outline: string, isPreferred: IsWanted, isAccepted: IsWanted): string {
  return outline.replaceAll(choosingCall, (call, list: string) => {
    const given = withChosenArguments(list, isPreferred, isAccepted)
      .replaceAll(/\([^()]*\)/g, '()')
      .split(',')
      .map((argument) => argument.trim());
    const chosen = given.find(isPreferred) ?? given.find(isAccepted);
    return chosen === undefined ? call : ` ${chosen} `;
  });
}
