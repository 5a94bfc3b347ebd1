import { once } from 'node:events';
import path from 'node:path';
import { newSqlite } from 'holdfast/database/testing';
import { spawnNode } from '../../../src/application/service/testing/index.ts';
import { fullDiskAcceptance } from './testing/full-disk-acceptance.ts';
import { databaseOutageAcceptance } from './testing/outage-acceptance.ts';

const holdLock = `
  const { DatabaseSync } = require('node:sqlite');
  new DatabaseSync(process.argv[1]).exec('BEGIN IMMEDIATE');
  console.log('locked');
  process.stdin.resume();`;

databaseOutageAcceptance('a SQLite file that another process has locked', newSqlite, async ({ env }) => {
  // The child exits with this process, because its standard input then closes.
  const holder = spawnNode(['-e', holdLock, String(env.DATABASE_FILE)], { plain: true });
  await once(holder.stdout, 'data');
  return async () => {
    if (holder.kill('SIGKILL')) await once(holder, 'exit');
  };
});

fullDiskAcceptance('SQLite', async (folder) => {
  const file = path.join(folder, 'chat.sqlite');
  return { place: { file }, env: { DATABASE_FILE: file }, remove: async () => {} };
});
