/** Keeps a setting, such as a tenant or a role, from reaching the next user of a pooled connection. */
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { SqlStatement } from '../engine.ts';
import { changesSchema, type StatementClassification } from '../operation.ts';
import { mapSqlSegments } from '../sql-text.ts';

const statementStart = String.raw`(?:^|;|\b(?:begin|then|else|loop))\s*`;
const localKinds = String.raw`\s+(?:local|transaction|constraints)\s`;
const sessionWord = String.raw`\s+session(?=\s)(?!\s+(?:authorization|characteristics)\s)`;

/** Matches the words that SET LOCAL takes the place of, also in a DO block. */
const sessionSet = new RegExp(
  `\\bset\\b(?<=${statementStart}set)(?!${localKinds})(?:${sessionWord})?`,
  'gi',
);

const doBlock = /^[\s;]*do\b/i;
const dollarQuoted = /^(\$\w*\$)(.*)\1$/s;

const setConfigCall = /(?<![\w."])("?pg_catalog"?\.)?"?set_config"?\s*\(/gi;
const quotedPartOfCall = /^"(pg_catalog|set_config)"$/;

/**
 * Returns the statement with each setting limited to the transaction. Throws for a setting of the session
 * outside a transaction.
 */
export function withoutSessionChanges(
  statement: SqlStatement,
  { name }: StatementClassification,
  isInTransaction: boolean,
): SqlStatement {
  const mayChangeSession = name === 'OTHER' || (!changesSchema(name) && /set_config/i.test(statement.sql));
  if (!mayChangeSession) return statement;

  const withLocalCalls = withLocalSetConfig(statement, executedCodeOf(statement.sql));
  const sql = name === 'OTHER' ? withLocalSets(withLocalCalls) : withLocalCalls;
  if (sql === statement.sql) return statement;
  if (isInTransaction) return { ...statement, sql };

  throw new HoldfastError(
    'internal',
    'Outside a transaction, SET and set_config would change a connection that others share: ' +
      'run the statement in transaction(), or in connection().',
  );
}

const blankOf = (text: string): string => (quotedPartOfCall.test(text) ? text : ' '.repeat(text.length));

/**
 * Blanks out comments and quoted parts, at the same length. The body of a DO block and the name of
 * `set_config` count as code.
 */
function executedCodeOf(sql: string): string {
  const code = mapSqlSegments(sql, String, blankOf);
  if (!doBlock.test(code)) return code;

  return mapSqlSegments(sql, String, (text) => {
    const [, quote, body = ''] = dollarQuoted.exec(text) ?? [];
    if (quote === undefined) return blankOf(text);
    return blankOf(quote) + mapSqlSegments(body, String, blankOf) + blankOf(quote);
  });
}

function withLocalSets(sql: string): string {
  return [...executedCodeOf(sql).matchAll(sessionSet)].reduceRight(
    (text, { 0: words, index }) => `${text.slice(0, index)}SET LOCAL${text.slice(index + words.length)}`,
    sql,
  );
}

/** The last argument of `set_config` makes it local. That may be any expression, so it is extended. */
function withLocalSetConfig({ sql, parameters }: SqlStatement, code: string): string {
  const isLocal = (end: number): boolean => {
    const [, last, position] = /,\s*(true|\$(\d+))\s*$/i.exec(code.slice(0, end)) ?? [];
    return position === undefined ? last !== undefined : parameters[Number(position) - 1] === true;
  };

  const ends = [...code.matchAll(setConfigCall)]
    .flatMap(({ 0: start, index }) => closingIndexOf(code, index + start.length) ?? [])
    .filter((end) => !isLocal(end))
    .sort((a, b) => b - a);
  return ends.reduce((text, end) => `${text.slice(0, end)} OR true${text.slice(end)}`, sql);
}

/** Finds the parenthesis that closes the one before `start`. */
function closingIndexOf(code: string, start: number): number | undefined {
  let depth = 1;
  for (const { 0: token, index } of code.slice(start).matchAll(/[()]/g)) {
    depth += token === '(' ? 1 : -1;
    if (depth === 0) return start + index;
  }
  return undefined;
}
