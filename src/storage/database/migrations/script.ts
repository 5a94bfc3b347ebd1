import { HoldfastError } from '../../../foundation/std/index.ts';
import { mapSqlSegments, stripSqlLiteralsAndComments } from '../sql-text.ts';
import { commentLinesOf, ternSeparator } from './comments.ts';
import type { MigrationOptions } from './list.ts';
import { type IsStatementOpen, splitSqlStatements } from './statements.ts';

const optionLine = /^--\s*holdfast:(.*)$/gm;

/** Matches the `\restrict` and `\unrestrict` commands that pg_dump writes, which matter only to psql. */
const psqlGuard = /^\\(un)?restrict \w+$/gm;

const sessionSet = /^set\s+(?!local\s|transaction\s|constraints\s)(session\s+(?!authorization\s))?/i;
const sessionSetConfig = /^(select\s+(?:pg_catalog\.)?set_config\s*\(.*,\s*)false(?=\s*\)$)/is;

const noTransactionMarker =
  /^-- ?(\+goose no transaction|\+migrate up notransaction|migrate:up transaction:false)$/;
const transactionControl = /^(begin|start|commit|end)( transaction| work)?$/;
const needsNoTransaction = /^(vacuum\b|(create (unique )?index|drop index|reindex \w+) concurrently )/;
const needsSession = /^(set|begin|start|lock|create temp(orary)?)\b|\bset_config\b/;

/** Reads `script`, the up sections of a file's `text`, as one migration. */
export function parseMigrationScript(
  { script, text }: { script: string; text: string },
  file: string,
): MigrationOptions {
  const written = statementsAsWritten(script);
  const outlines = written.map(stripSqlLiteralsAndComments);

  // Outside a transaction each statement has its own connection, unlike in the tool that the file asks.
  const mayLeave = avoidsTransaction(text) && !outlines.some((each) => needsSession.test(each));
  const isOutside = mayLeave || outlines.some((each) => needsNoTransaction.test(each));
  const options = { ...(isOutside && { transaction: false }), ...optionsIn(script, file) };

  if (options.transaction === false) refuseSettings(written, file);
  return { up: asMigrationStatements(written), ...options };
}

/** Whether a file asks its tool to run it outside a transaction. */
function avoidsTransaction(text: string): boolean {
  if (commentLinesOf(text).some(({ line }) => noTransactionMarker.test(line))) return true;

  // sqlx reads its marker only at the start of the file, and tern reads its own for each section.
  const [up = ''] = text.split(ternSeparator);
  return /^-- no-transaction\s/.test(up) || /^---- tern: disable-tx ----$/m.test(up);
}

/** The statements that a script runs. Checksums depend on them. */
export const migrationStatementsOf = (script: string, isOpen?: IsStatementOpen): string[] =>
  asMigrationStatements(statementsAsWritten(script, isOpen));

const statementsAsWritten = (script: string, isOpen?: IsStatementOpen): string[] =>
  splitSqlStatements(script.replaceAll(psqlGuard, ''), isOpen);

/** The script's own transaction control is removed, because the migration already runs in a transaction. */
const asMigrationStatements = (written: readonly string[]): string[] =>
  written
    .filter((each) => !transactionControl.test(stripSqlLiteralsAndComments(each)))
    .map(withLocalSetting);

/**
 * Turns SET into SET LOCAL. Other tools close their connection after a migration, but here it is reused to
 * serve requests.
 */
const withLocalSetting = (statement: string): string =>
  statement.replace(sessionSet, 'SET LOCAL ').replace(sessionSetConfig, '$1true');

/**
 * Rejects SET in a migration without a transaction, where the setting would not apply to the following
 * statements. Timeout settings are allowed, because migrations have their own timeouts.
 */
function refuseSettings(statements: readonly string[], file: string): void {
  const setting = statements.find((each) => withLocalSetting(each) !== each && !/_timeout\b/i.test(each));
  if (setting === undefined) return;

  const remedy = 'remove it, or move the statements that need it to another file';
  const text = `${file} runs without a transaction, so "${setting}" would have no effect: ${remedy}.`;
  throw new HoldfastError('invalid_argument', text);
}

/** Reads lines such as `-- holdfast: breaking`. */
export function optionWordsIn(script: string): string[] {
  const code = mapSqlSegments(
    script,
    (part) => part,
    (part) => (part.startsWith('--') ? part : ' '),
  );
  return [...code.matchAll(optionLine)].flatMap(([, line = '']) => line.match(/[^\s,]+/g) ?? []);
}

function optionsIn(script: string, file: string): Partial<MigrationOptions> {
  const words = optionWordsIn(script);
  const unknown = words.find(
    (word) => !/^(run|never-run|breaking|no-transaction|replaces=\S+)$/.test(word),
  );
  if (unknown !== undefined) {
    const known = 'run, never-run, breaking, no-transaction or replaces=<checksum>';
    throw new HoldfastError('invalid_argument', `${file} has the unknown option ${unknown}: use ${known}.`);
  }

  return {
    ...(words.includes('breaking') && { breaking: true }),
    ...(words.includes('no-transaction') && { transaction: false }),
    replaces: words.flatMap((word) => /^replaces=(\S+)$/.exec(word)?.[1] ?? []),
  };
}
