/**
 * `pg_restore` of version 17 or later begins with a setting that an earlier server refuses, and no earlier
 * `pg_restore` reads the dumps of that version. So for such a server, `psql` runs the script without it.
 */

import type { PostgresUrlSettings } from '../postgres/url.ts';
import { majorVersionOf, runClientProgram } from './client-program.ts';

const newSetting = { statement: 'SET transaction_timeout = 0;', sinceVersion: 17 } as const;

/** The settings are within this many bytes of a script's start. */
const scriptHeadBytes = 2_048;

interface PgRestoreRun {
  readonly args: readonly string[];
  readonly dump: AsyncIterable<Uint8Array>;
  readonly database: PostgresUrlSettings;
  readonly serverVersion: number;
}

/** Loads a dump in one transaction. */
export async function runPgRestore({ dump, database, serverVersion, ...run }: PgRestoreRun): Promise<void> {
  const args = ['--single-transaction', ...run.args];
  const { sinceVersion } = newSetting;
  const isRefused = serverVersion < sinceVersion && (await majorVersionOf('pg_restore')) >= sinceVersion;
  if (!isRefused) return runClientProgram('pg_restore', { args, database, input: dump });

  // The script has its own COMMIT, so one that is cut short changes nothing.
  const runScript = (script: AsyncIterable<Buffer>): Promise<void> =>
    runClientProgram('psql', {
      args: ['--no-psqlrc', '--quiet', '--set=ON_ERROR_STOP=1'],
      database,
      input: withoutNewSetting(script),
    });
  return runClientProgram('pg_restore', { args: [...args, '--file=-'], input: dump, read: runScript });
}

async function* withoutNewSetting(script: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  // Latin-1 keeps every byte as it is.
  const edited = (head: Buffer): Buffer =>
    Buffer.from(head.toString('latin1').replace(newSetting.statement, ''), 'latin1');

  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of script) {
    if (head === undefined) {
      yield chunk;
      continue;
    }

    head = Buffer.concat([head, chunk]);
    if (head.length < scriptHeadBytes) continue;
    yield edited(head);
    head = undefined;
  }
  if (head !== undefined) yield edited(head);
}
