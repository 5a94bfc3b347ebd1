import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { freePort } from '../../../../foundation/ports/index.ts';
import type { TestPlace } from '../place.ts';
import { createPostgresTempFolder, startPostgresProgram, stopPostgresProgram } from './programs.ts';

/**
 * Starts PgBouncer in front of a database. Apart from addresses, `settings` and the `parameters` of its
 * connections to the server, it keeps its defaults.
 */
export async function startPgBouncer(
  databaseUrl: string,
  settings: readonly string[] = [],
  parameters = '',
): Promise<TestPlace> {
  const folder = await createPostgresTempFolder();
  const port = await freePort();
  const url = new URL(databaseUrl);
  const config = path.join(folder, 'pgbouncer.ini');
  const users = path.join(folder, 'users.txt');
  await writeFile(users, `"${url.username}" "${url.password || (process.env.PGPASSWORD ?? '')}"\n`);
  const lines = [
    '[databases]',
    `* = host=${url.hostname} port=${url.port} ${parameters}`,
    '[pgbouncer]',
    ...['listen_addr = 127.0.0.1', `listen_port = ${port}`, 'unix_socket_dir ='],
    ...['auth_type = trust', `auth_file = ${users}`],
    ...settings,
  ];
  await writeFile(config, `${lines.join('\n')}\n`);
  const child = await startPostgresProgram('pgbouncer', [config], /process up/);
  url.host = `127.0.0.1:${port}`;
  return {
    place: { url: url.href },
    env: { DATABASE_URL: url.href },
    async remove() {
      await stopPostgresProgram(child, 'SIGKILL');
      await rm(folder, { recursive: true, force: true });
    },
  };
}
