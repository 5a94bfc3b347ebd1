import { newPostgres } from 'holdfast/database/testing/postgres';
import pg from 'pg';
import { PostgresCluster } from '../../../src/storage/database/testing/postgres/index.ts';
import { fullDiskAcceptance } from './testing/full-disk-acceptance.ts';
import { databaseOutageAcceptance, type StartDatabaseOutage } from './testing/outage-acceptance.ts';

async function connected(url: string): Promise<pg.Client> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  return client;
}

/** The chat's sequence number advances, and then the message insert blocks. */
const lockMessages: StartDatabaseOutage = async ({ env }) => {
  const client = await connected(String(env.DATABASE_URL));
  await client.query('BEGIN');
  await client.query('LOCK TABLE messages IN EXCLUSIVE MODE');
  return () => client.end();
};

/** Treats this database's clients as a stopping server would, without affecting other databases. */
const stopServer: StartDatabaseOutage = async ({ env }) => {
  const url = new URL(String(env.DATABASE_URL));
  const name = url.pathname.slice(1);
  url.pathname = '/postgres';
  const client = await connected(url.href);
  await client.query(`ALTER DATABASE ${name} ALLOW_CONNECTIONS false`);
  await client.query('SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1', [name]);
  return async () => {
    await client.query(`ALTER DATABASE ${name} ALLOW_CONNECTIONS true`);
    await client.end();
  };
};

databaseOutageAcceptance('a PostgreSQL table that another session has locked', newPostgres, lockMessages);
databaseOutageAcceptance('a PostgreSQL server that has stopped', newPostgres, stopServer);
fullDiskAcceptance('PostgreSQL', (tablesFolder) => PostgresCluster.start({ replicas: 0, tablesFolder }));
