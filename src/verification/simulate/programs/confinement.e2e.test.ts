import { once } from 'node:events';
import { chmodSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { sandboxSqlStatement } from '../stores/postgres/confinement.ts';
import {
  httpServerSourceFromBody,
  simulateAndCollectResponses,
  temporaryProject,
} from './testing/project.ts';

/** A project whose `.env` points to decoy servers, which represent a team's real servers. */
async function withDecoys(files) {
  const folder = temporaryProject(files);
  const connections = [];
  const listen = async (...address) => {
    const server = createServer((socket) => connections.push(socket.destroy())).listen(...address);
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    return server.address().port;
  };
  await listen(join(folder, '.s.PGSQL.5432'));
  const port = await listen(0, '127.0.0.1');
  const mailPort = await listen(0, '127.0.0.1');
  const variables = [
    `DB_PORT=${port}`,
    `MAIL_PORT=${mailPort}`,
    `DATABASE_URL=postgres://a@127.0.0.1:${port}/real`,
  ];
  writeFileSync(join(folder, '.env'), variables.join('\n'));
  return { folder, connections };
}

const files = {
  'pools.js': `const { Pool } = require('pg');
    module.exports = [
      { connectionString: process.env.DATABASE_URL },
      { host: '127.0.0.1', port: process.env.DB_PORT, database: 'real', ssl: true },
      { host: __dirname },
    ].map((address) => new Pool(address));`,
  'migrate.js': `(async () => { for (const pool of require('./pools')) {
      await pool.query('CREATE TABLE IF NOT EXISTS t (n int); INSERT INTO t VALUES (1)');
      await pool.end();
    } })();`,
  'main.js': httpServerSourceFromBody(`
    const talk = async (port, text) => {
      const socket = require('net').connect(port, '127.0.0.1', () => socket.write(text));
      return String(await require('events').once(socket, 'data')).slice(0, 5);
    };
    const counts = require('./pools').map(async (pool) => (await pool.query('TABLE t')).rowCount);
    const ping = '*1\\r\\n$4\\r\\nPING\\r\\n';
    return Promise.all([...counts, talk(process.env.DB_PORT, ping), talk(process.env.MAIL_PORT, '')]);`),
  'package.json': { scripts: { migrate: 'node migrate.js' } },
  'bin/unshare': '#!/bin/sh\nexit 1',
};

function withoutNamespaces(folder) {
  chmodSync(join(folder, 'bin/unshare'), 0o755);
  return { PATH: `${folder}/bin:${process.env.PATH}` };
}

it('keeps a program, its migration and native child processes from the servers that they name', async () => {
  const { folder, connections } = await withDecoys(files);
  const migrate = [
    'node migrate.js',
    'psql "$DATABASE_URL" -c "INSERT INTO t VALUES (1)"',
    '! psql -h 127.0.0.1 -p "$DB_PORT" -c ""',
    '! psql -h "$PWD" -c ""',
  ].join(' && ');
  expect((await simulateAndCollectResponses(folder, { program: { migrate } }))[0]).toEqual([
    4,
    4,
    4,
    '+PONG',
    '220 s',
  ]);
  expect(connections).toEqual([]);
});

it('intercepts a migration in Node where there are no namespaces', async () => {
  const { folder, connections } = await withDecoys(files);
  const program = { migrate: 'npm run migrate', env: withoutNamespaces(folder) };
  expect((await simulateAndCollectResponses(folder, { program }))[0]).toEqual([3, 3, 3, '+PONG', '220 s']);
  expect(connections).toEqual([]);
});

it.each(['sh native.sh', 'node parent.js'])(
  'refuses `%s` where there are no namespaces',
  async (migrate) => {
    const { folder, connections } = await withDecoys({
      ...files,
      'native.sh': 'psql -h 127.0.0.1 -p "$DB_PORT" -c ""',
      'parent.js': "try { require('child_process').execSync('sh native.sh'); } catch {}",
    });
    const program = { migrate, env: withoutNamespaces(folder) };
    await expect(simulateAndCollectResponses(folder, { program })).rejects.toThrow(
      /cannot be kept from .* SQL file with --schema/,
    );
    expect(connections).toEqual([]);
  },
);

it('keeps SQL within its database', () => {
  expect(sandboxSqlStatement('DROP DATABASE IF EXISTS "real";', false)).not.toContain('real');
  for (const sql of ['ALTER DATABASE real RENAME TO a', 'DO $$ BEGIN DROP ROLE a; END $$']) {
    expect(() => sandboxSqlStatement(sql, false)).toThrow('changes the whole server');
    expect(sandboxSqlStatement(sql, true)).toBe(sql);
  }
  expect(() => sandboxSqlStatement("SELECT dblink_exec('a', 'b')", true)).toThrow(
    'reaches outside PostgreSQL',
  );
  for (const sql of ['ALTER TABLE users DROP role', "SELECT 'drop database a'"])
    expect(sandboxSqlStatement(sql, false)).toBe(sql);
});
