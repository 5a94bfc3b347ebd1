// Migration checksums depend on what these three patterns match.
const comment = /--[^\n]*|\/\*[\s\S]*?\*\//;
const literal =
  /\b[eE]'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'|'[^']*(?:''[^']*)*'|\$([A-Za-z_]\w*)?\$[\s\S]*?\$\1\$/;
const identifier = /"(?:[^"]|"")*"/;
const quoted = new RegExp(`${comment.source}|${literal.source}|${identifier.source}`, 'g');
const token = new RegExp(`${quoted.source}|\\w+|\\S`, 'g');

const isComment = (text: string): boolean => text.startsWith('--') || text.startsWith('/*');

/** Rewrites the code of a statement and its comments and quoted parts separately. */
export function mapSqlSegments(
  sql: string,
  onCode: (code: string) => string,
  onQuoted: (text: string) => string = (text) => text,
): string {
  let result = '';
  let start = 0;
  for (const { 0: text, index } of sql.matchAll(quoted)) {
    result += onCode(sql.slice(start, index)) + onQuoted(text);
    start = index + text.length;
  }
  return result + onCode(sql.slice(start));
}

/** Keeps the words at the ends of a piece of code apart from the quoted names next to it: `TABLE"t"`. */
export const withSpacedEnds = (code: string): string => code.replaceAll(/^\b|\b$/g, ' ');

/** Returns the statement for matching: in lower case, without comments, quotes or the text of strings. */
export function stripSqlLiteralsAndComments(sql: string): string {
  const onQuoted = (text: string): string => {
    if (isComment(text)) return ' ';
    return text.startsWith('"') ? text.slice(1, -1).replaceAll(/\W/g, '_') : "''";
  };
  return mapSqlSegments(sql, withSpacedEnds, onQuoted).toLowerCase().replaceAll(/\s+/g, ' ').trim();
}

/** Returns the statement without its values, so that it is the same for lists of any length. */
export function normalizedSqlOf(sql: string): string {
  const onQuoted = (text: string): string => (text.startsWith('"') ? text : isComment(text) ? ' ' : '?');
  return mapSqlSegments(sql, (code) => code.replaceAll(/\$\d+/g, '?'), onQuoted)
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/(\([^()]*\))(?:, ?\1)+/g, '$1')
    .replaceAll(/\?(?:, ?\?)+/g, '?')
    .trim();
}

/**
 * Matches the comments and quoted parts that every SQL dialect delimits in the same way. For any other quote
 * or comment, it matches only the opening characters.
 */
const quotedOrAmbiguous = new RegExp(
  [
    /--[^\r\n]*(?:\r?\n|$)|\/\*(?:(?!\/\*)[\s\S])*?\*\//.source,
    /'[^'\\]*'|(?<![\w$\u0080-\uffff])\$([A-Za-z_]\w*)?\$[^']*?\$\1\$/.source,
    /"[^"]*"|`\w*`|\[(?:[\w\s,:?.]|\$\d|"\w*"|'[^'\\\]]*')*\]/.source,
    /(?<ambiguous>--|\/\*|['"`[]|\$(?!\d))/.source,
  ].join('|'),
  'g',
);

/**
 * Empties the quoted parts of a statement and removes its comments. From the first one that dialects delimit
 * differently, the text stays as it is, because any of it may be code.
 */
export function possibleCodeOf(sql: string): string {
  let code = '';
  let start = 0;
  for (const { 0: text, groups, index } of sql.matchAll(quotedOrAmbiguous)) {
    if (groups?.ambiguous !== undefined) break;
    code += sql.slice(start, index) + (isComment(text) ? ' ' : ' "" ');
    start = index + text.length;
  }
  return code + sql.slice(start);
}

/** Cuts a statement at `lengthMax`, or earlier where `normalizedSqlOf` could mistake a string for code. */
export function truncateSqlSafely(sql: string, lengthMax: number): string {
  const start = sql.slice(0, lengthMax);
  for (const { groups, index } of start.matchAll(quotedOrAmbiguous)) {
    if (groups?.ambiguous !== undefined) return `${start.slice(0, index)}[cut]`;
  }
  return sql.length > lengthMax ? `${start}[cut]` : sql;
}

/** Splits a statement into words, symbols and quoted parts. Layout and comments do not affect the result. */
export function tokenizeSql(sql: string): readonly string[] {
  const tokens = (sql.replaceAll('\r\n', '\n').match(token) ?? []).filter((text) => !isComment(text));
  return tokens.at(-1) === ';' ? tokens.slice(0, -1) : tokens;
}

/** Whether a statement uses one of the platform's own tables. */
export const usesPlatformTables = (sql: string): boolean =>
  /\b(from|into|update|table|exists|on) "?holdfast_/i.test(sql);

export const quoteIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

export const quoteLiteral = (text: string): string => `'${text.replaceAll("'", "''")}'`;
