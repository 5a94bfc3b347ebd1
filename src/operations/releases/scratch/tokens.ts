import { mapSqlSegments, tokenizeSql } from '../../../storage/database/engines/index.ts';

export type Tokens = readonly string[];

/** Returns the tokens of a statement, with unquoted words in lower case and names in double quotes only. */
export function tokensOf(sql: string): Tokens {
  const normalize = (code: string): string =>
    code.toLowerCase().replaceAll(/`([^`]*)`|\[([a-z_][\w ]*)\]|(\w*[^\0-\x7f][\p{L}\w]*)/gu, '"$1$2$3"');
  return tokenizeSql(mapSqlSegments(sql, normalize));
}

export const unquoted = (token = ''): string =>
  token.startsWith('"') ? token.slice(1, -1).replaceAll('""', '"') : token;

export const isNamedBy = (name: string, token: string | undefined): boolean =>
  name.toLowerCase() === unquoted(token).toLowerCase();

/** The position of the first of `words` outside parentheses, or else the number of tokens. */
export function positionOf(tokens: Tokens, ...words: string[]): number {
  let depth = 0;
  for (const [position, token] of tokens.entries()) {
    if (depth === 0 && words.includes(token)) return position;
    if (token === '(') depth += 1;
    if (token === ')') depth -= 1;
  }
  return tokens.length;
}

export const tokensBefore = (tokens: Tokens, ...words: string[]): Tokens =>
  tokens.slice(0, positionOf(tokens, ...words));

export const tokensAfter = (tokens: Tokens, ...words: string[]): Tokens =>
  tokens.slice(positionOf(tokens, ...words) + 1);

/** The content of the first pair of parentheses. */
export const parenthesized = (tokens: Tokens): Tokens => tokensBefore(tokensAfter(tokens, '('), ')');

export function splitTokens(tokens: Tokens, separator = ','): Tokens[] {
  const items: Tokens[] = [];
  for (let rest = tokens; rest.length > 0; rest = tokensAfter(rest, separator))
    items.push(tokensBefore(rest, separator));
  return items;
}

/** Prints tokens in one way, whatever their layout and quoting were. */
export const textOf = (tokens: Tokens): string =>
  tokens
    .map((token) => (token.startsWith('"') ? unquoted(token).toLowerCase() : token))
    .join(' ')
    .replaceAll(/(?<=\() | (?=[,)])|(?<=[<>!]) (?=[=>])/g, '');
