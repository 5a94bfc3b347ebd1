/**
 * The outline of a statement: its text in lower case, without comments or the text of strings, and with each
 * name as one word that cannot be mistaken for a keyword, a number or another name.
 */
import type { DatabaseEngine } from '../engine.ts';
import { mapSqlSegments, withSpacedEnds } from '../sql-text.ts';

type System = DatabaseEngine['system'];

/** The reserved words by which an outline is analysed. As a name, each is quoted or follows `AS` or a dot. */
const keywords = new Set(
  `all and as case cast distinct else except from group having in intersect join lateral limit offset on or
  order returning select then union using when where window`.split(/\s+/),
);

const escapePrefix = '_x_';
const unquotedName = /(?<![\w$])(as\s+|\.)?([a-z_\P{ASCII}][\w$\P{ASCII}]*)/gu;

const foldCase = (text: string): string => text.replaceAll(/[A-Z]+/g, (part) => part.toLowerCase());

/** Returns the word for a name. Only PostgreSQL tells names apart by their case. */
export function outlineWordOf(name: string, system: System): string {
  const exact = system === 'sqlite' ? foldCase(name) : name;
  const isPlain = /^[a-z][a-z\d_]*$/.test(exact) && !keywords.has(exact);
  return isPlain ? exact : escapePrefix + Buffer.from(exact).toString('hex');
}

export const nameOfOutlineWord = (word: string): string =>
  word.startsWith(escapePrefix) ? Buffer.from(word.slice(escapePrefix.length), 'hex').toString() : word;

/** SQLite also quotes a name with backticks or brackets. */
const withStandardQuotes = (sql: string): string =>
  mapSqlSegments(sql, (code) => code.replaceAll(/`([^`]*)`|\[([^\]]*)\]/g, '"$1$2"'));

export function outlineOf(sql: string, system: System): string {
  const onWord = (match: string, before: string | undefined, word: string): string =>
    before === undefined && keywords.has(word) ? match : (before ?? '') + outlineWordOf(word, system);

  const onCode = (code: string): string => withSpacedEnds(foldCase(code).replaceAll(unquotedName, onWord));

  const onQuoted = (text: string): string => {
    if (text.startsWith('--') || text.startsWith('/*')) return ' ';
    return text.startsWith('"') ? outlineWordOf(text.slice(1, -1).replaceAll('""', '"'), system) : "''";
  };

  return mapSqlSegments(system === 'sqlite' ? withStandardQuotes(sql) : sql, onCode, onQuoted)
    .replaceAll(/\s+/g, ' ')
    .trim();
}
