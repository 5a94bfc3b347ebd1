/** Splits a script at the semicolons that are outside strings, comments, parentheses and bodies. */
import { mapSqlSegments } from '../sql-text.ts';

const breakpoint = /^-->\s*statement-breakpoint/;

/** Statements that may have a body with semicolons between BEGIN and END. */
export const mayHaveBody: RegExp =
  /^\s*create\s+(temp(orary)?\s+|or\s+replace\s+)?(trigger|function|procedure)\b/i;

// A column may be named `begin` or `end` too, so each keyword is known by its neighbour.
const opensBody = /(?<![.\w])begin\s+(atomic|select|insert|update|delete|replace|with|values)/i;
const closesBody = /(;|\batomic)\s*end\s*$/i;

/** Whether a statement goes on after a semicolon, given its code and its open parentheses up to there. */
export type IsStatementOpen = (code: string, depth: number) => boolean;

const isStatementOpen: IsStatementOpen = (code, depth) =>
  depth > 0 || (mayHaveBody.test(code) && opensBody.test(code) && !closesBody.test(code));

export interface StatementSpan {
  readonly start: number;
  readonly end: number;
}

export const splitSqlStatements = (script: string, isOpen?: IsStatementOpen): string[] =>
  statementSpansOf(script, isOpen).map(({ start, end }) => script.slice(start, end));

/** A span has neither the semicolon nor the comments around the statement. */
export function statementSpansOf(
  script: string,
  isOpen: IsStatementOpen = isStatementOpen,
): StatementSpan[] {
  const code = codeOf(script);
  const spans: StatementSpan[] = [];
  let start = 0;
  let depth = 0;

  for (const { 0: token, index } of `${code};`.matchAll(/[;()]/g)) {
    if (token !== ';') {
      depth += token === '(' ? 1 : -1;
      continue;
    }

    const statement = code.slice(start, index);
    if (index < code.length && isOpen(statement, depth)) continue;

    const first = statement.search(/\S/);
    if (first >= 0) spans.push({ start: start + first, end: start + statement.trimEnd().length });
    start = index + 1;
    depth = 0;
  }
  return spans;
}

/** Returns the script with everything but code blanked out, at the same length. */
function codeOf(script: string): string {
  const masked = (text: string): string => {
    if (breakpoint.test(text)) return ';'.padEnd(text.length);
    return (/^(--|\/\*)/.test(text) ? ' ' : '_').repeat(text.length);
  };
  return mapSqlSegments(script, (part) => part.replaceAll(/`[^`]*`/g, masked), masked);
}
