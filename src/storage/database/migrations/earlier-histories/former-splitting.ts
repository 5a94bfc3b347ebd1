/**
 * Until 0.10.0, a column named `begin` or `end` counted as a keyword of a trigger. Such a file could not run,
 * but its checksum was stored if Prisma or Drizzle had applied it.
 */
import { migrationChecksumOf } from '../list.ts';
import { migrationStatementsOf } from '../script.ts';
import { type IsStatementOpen, mayHaveBody } from '../statements.ts';

export const wasStatementOpen: IsStatementOpen = (code, depth) => {
  if (!mayHaveBody.test(code)) return depth > 0;

  const opened = code.match(/(?<![.\w])(begin|case)\b/gi)?.length ?? 0;
  const closed = code.match(/(?<![.\w])end\b/gi)?.length ?? 0;
  return depth + opened - closed > 0;
};

export const formerChecksumOf = (script: string): string =>
  migrationChecksumOf(migrationStatementsOf(script, wasStatementOpen));

/** Returns the checksum that a script used to have, if that is another one. */
export function supersededChecksumsOf(script: string): string[] {
  if (!/\b(begin|end)\b/i.test(script)) return [];

  const former = formerChecksumOf(script);
  return former === migrationChecksumOf(migrationStatementsOf(script)) ? [] : [former];
}
