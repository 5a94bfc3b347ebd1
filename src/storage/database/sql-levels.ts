import { mapSqlSegments } from './sql-text.ts';

/** Gets one level of parentheses, and the levels within it by their numbers. */
type LevelRewriter = (level: string, inner: readonly string[]) => string;

/** The source of a pattern for a pair of parentheses within a level. It captures their number. */
export const groupSource = String.raw`\s*\(§(\d+)\)`;
/** The source of a pattern for the clauses that may follow an aggregate's parentheses. */
export const filterAndWindowSource =
  String.raw`(?:\s*filter\s*\(§\d+\))?` + String.raw`(?:\s*over\b\s*(?:\(§\d+\)|'\d+'|\w+))?`;

/**
 * Rewrites a statement one level of parentheses at a time, innermost first, so that a pattern need not count
 * them. In a level, inner parentheses are `(§1)`, a string or a quoted name is `'1'`, and comments are gone.
 */
export function rewriteSqlLevels(sql: string, rewrite: LevelRewriter): string {
  const quoted: string[] = [];
  const code = mapSqlSegments(sql, String, (text) =>
    /^(--|\/\*)/.test(text) ? ' ' : `'${quoted.push(text) - 1}'`,
  );

  const levels: string[] = [];
  const enclosing: string[] = [];
  let current = '';
  for (const token of code.split(/([()])/)) {
    if (token === '(') {
      enclosing.push(current);
      current = '';
    } else if (token === ')') {
      const number = levels.push(rewrite(current, levels)) - 1;
      current = `${enclosing.pop() ?? ''}(§${number})`;
    } else {
      current += token;
    }
  }

  const expand = (level: string): string =>
    level.replaceAll(/§(\d+)/g, (_, number) => expand(levels[number] ?? ''));
  return expand(rewrite(current, levels)).replaceAll(/'(\d+)'/g, (_, number) => quoted[number] ?? '');
}
