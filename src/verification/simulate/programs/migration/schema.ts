import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { splitSqlStatements } from '../../../../storage/database/engines/index.ts';
import type { ProcessEnvironment } from '../../../virtual-node/index.ts';
import { sandboxSqlStatement } from '../../postgres/confinement.ts';
import type { LockstepPostgres } from '../../postgres/lockstep.ts';
import { sessionSetupSql } from '../../postgres/startup.ts';
import { virtualizeSql } from '../../postgres/virtual-sql.ts';
import { encodePostgresMessage, encodeQueryMessage, postgresErrorField } from '../../postgres/wire.ts';
import { readInputFile, throwInvalidInputFile } from '../input-file.ts';
import { runSandboxedCommand } from './confined-command.ts';
import { MigrationPostgresProxy } from './proxy.ts';

/** Where the tables of a program come from. The file is applied before the command runs. */
export interface DatabaseSchemaSource {
  readonly database: string;
  readonly sqlFile: string | undefined;
  readonly command: string | undefined;
  readonly workingFolder: string;
  readonly env: ProcessEnvironment;
}

/** Lines of a pg_dump file that are skipped: psql commands, and roles or settings this server may lack. */
const psqlCommand = /^\\(restrict|unrestrict|connect|c) .*/gm;
const notForThisServer =
  /^(ALTER .* OWNER TO|GRANT|REVOKE|ALTER DEFAULT PRIVILEGES|SET \w+_timeout) .*;$/gm;
const copyBlock = /^(COPY .* FROM stdin;)\r?\n([\s\S]*?)^\\\.\r?$/gm;
/** Matches the "down" section of a migration for dbmate, goose, sql-migrate or node-pg-migrate. */
const downSection =
  /^--\s*(migrate:down|\+goose down|\+migrate down|down migration)\b(.*(\r?\n(?!--.*\bup\b))?)*/gim;
const copyData = 'd';
const copyDone = 'c';

export async function createDatabaseSchema(
  postgres: LockstepPostgres,
  source: DatabaseSchemaSource,
): Promise<void> {
  const { database, sqlFile, command, workingFolder, env } = source;
  if (sqlFile !== undefined) await applyFile(postgres, database, sqlFile);
  if (command === undefined) return;

  // The path of a Unix socket may have only about 100 characters.
  const parent = tmpdir().length < 60 ? tmpdir() : '/tmp';
  const folder = mkdtempSync(join(parent, 'holdfast-migration-'));
  const socketPath = join(process.platform === 'win32' ? '\\\\?\\pipe' : '', folder, 'socket');

  const proxy = new MigrationPostgresProxy(postgres, database);
  try {
    await proxy.listen(socketPath);
    await runSandboxedCommand(command, { workingFolder, env, scratchFolder: folder, socketPath });
  } finally {
    rmSync(folder, { recursive: true, force: true });
    await proxy.close();
  }
}

/** Runs one statement at a time, as psql does, because some cannot be part of a transaction. */
async function applyFile(postgres: LockstepPostgres, database: string, file: string): Promise<void> {
  const rows: string[] = [];
  const text = readInputFile(file)
    .replace(copyBlock, (_, statement, data) => {
      rows.push(data);
      return statement;
    })
    .replace(downSection, '')
    .replace(psqlCommand, '')
    .replace(notForThisServer, '');

  const backend = await postgres.databases.acquire(database);
  await backend.command(sessionSetupSql([['lock_timeout', '0']], 0));

  for (const sql of splitSqlStatements(text)) {
    const isCopy = /\bFROM stdin$/i.test(sql);
    const data = isCopy
      ? [encodePostgresMessage(copyData, rows.shift()), encodePostgresMessage(copyDone)]
      : [];
    const rewritten = virtualizeSql(sandboxSqlStatement(sql, postgres.isPrivate));
    const response = await backend.send([encodeQueryMessage(rewritten), ...data]);

    const problem = postgresErrorField(response, 'text');
    const start = sql.replaceAll(/^--.*/gm, '').trim().split('\n', 1);
    if (problem !== undefined) throwInvalidInputFile(file, `cannot be applied: ${problem}, in: ${start}`);
  }

  await postgres.databases.release(backend);
}
