import type { Pool } from 'pg';
import type { EngineName } from '../topology/index.ts';
import { databaseNodeName, readDatabaseClusterLayout } from './layout.ts';

/** Returns the names of the running nodes that are in service in this role. */
export async function databaseNodesInRole(
  dataFolder: string,
  engine: EngineName,
  role: 'primary' | 'replica',
): Promise<string[]> {
  const layout = readDatabaseClusterLayout(dataFolder);
  const roleAt = async (index: number): Promise<string | undefined> => {
    if (engine === 'redis') return (await import('./redis.ts')).redisReplicationRoleOf(layout, index);
    const { postgresReplicationRoleOf } = await import('./postgres.ts');
    return withPostgres(dataFolder, databaseNodeName(engine, index), (pool) =>
      postgresReplicationRoleOf(pool, layout, index),
    );
  };
  const roles = await Promise.all(layout[engine].map((_, index) => roleAt(index).catch(() => undefined)));
  return roles.flatMap((each, index) => (each === role ? databaseNodeName(engine, index) : []));
}

/** Pauses WAL replay on a replica for a while. The server resumes it, even if this process dies first. */
export async function pauseWalReplay(
  dataFolder: string,
  replica: string,
  durationMs: number,
): Promise<void> {
  const steps = ['pg_wal_replay_pause()', `pg_sleep(${durationMs / 1_000})`, 'pg_wal_replay_resume()'];
  const block = `DO $$ BEGIN ${steps.map((step) => `PERFORM ${step};`).join(' ')} END $$`;
  await withPostgres(dataFolder, replica, (pool) => pool.query(block));
}

/** Runs queries on one PostgreSQL node, as its superuser. */
export async function withPostgres<T>(
  dataFolder: string,
  name: string,
  work: (pool: Pool) => Promise<T>,
  database?: string,
): Promise<T> {
  const layout = readDatabaseClusterLayout(dataFolder);
  const index = layout.postgres.findIndex((_, each) => databaseNodeName('postgres', each) === name);
  const pool = (await import('./postgres.ts')).connectToPostgresNode(layout, index, database);
  try {
    return await work(pool);
  } finally {
    await pool.end();
  }
}
