/**
 * On PostgreSQL a migration runs at READ COMMITTED. At a higher level, taking the migration lock would take
 * the snapshot, and the file would miss the rows that are committed before its own LOCK TABLE or trigger.
 */
import { stripSqlLiteralsAndComments } from '../sql-text.ts';
import type { MigrationFileIdentity } from './list.ts';
import { runRemedyOf } from './refusals.ts';
import { migrationStatementsOf } from './script.ts';

const transactionMode = /^(begin|start transaction|set (local )?transaction isolation) /;
const snapshotLevel = /\b(repeatable\s+read|serializable)\b/i;
const schemaChangeOrSetting = /^(create|alter|drop|comment|grant|revoke|set|lock|begin|start) /;
const creationFromQuery =
  /^create (\w+ )*(table|materialized view) .*\bas[ (]+(select|with|table|execute)\b/;

/** Whether a statement chooses how a transaction begins, which is too late within that of a migration. */
export const choosesTransactionMode = (statement: string): boolean =>
  transactionMode.test(stripSqlLiteralsAndComments(statement));

const asksForSnapshot = (statement: string): boolean =>
  choosesTransactionMode(statement) && snapshotLevel.test(stripSqlLiteralsAndComments(statement));

/** A schema change sees the latest rows at every level. */
function dependsOnIsolation(statement: string): boolean {
  const outline = stripSqlLiteralsAndComments(statement);
  return !schemaChangeOrSetting.test(outline) || creationFromQuery.test(outline);
}

/** Refuses a file that asks for one snapshot and uses rows. `script` is the part of `text` that runs. */
export function isolationRefusalOf(
  file: Omit<MigrationFileIdentity, 'sha256'>,
  script: string,
  text: string,
): string | undefined {
  if (file.isMarkedToRun || !snapshotLevel.test(script)) return undefined;

  const statements = migrationStatementsOf(script);
  const request = statements.find(asksForSnapshot);
  if (request === undefined || !statements.some(dependsOnIsolation)) return undefined;

  // A statement begins with the comments above it.
  const endOffset = text.indexOf(request) + request.length;
  const line = text.slice(0, endOffset).split('\n').length;
  return (
    `sets an isolation level on line ${line}, but a migration runs at READ COMMITTED: use LOCK TABLE in ` +
    'its place to keep writers out. If a database has applied it, or nothing writes meanwhile, ' +
    runRemedyOf(file)
  );
}
