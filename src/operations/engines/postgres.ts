import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import pg from 'pg';
import { must } from '../../foundation/std/index.ts';
import { endPostgresBootstrap } from './bootstrap.ts';
import { releasePatroniLeaderKey } from './etcd.ts';
import { type DatabaseClusterLayout, databaseNodeName, loopback } from './layout.ts';
import { limits } from './limits.ts';
import type { DatabaseNodeRunnerConfig, DatabaseNodeSpec } from './node.ts';

const scope = 'holdfast';

/**
 * Kills PostgreSQL by its pid file. Patroni starts it in a separate session, so killing the runner's process
 * group misses it. The file can be stale, so the process must also name this data directory.
 */
const killPostmaster = `
read -r pid < "$1/postmaster.pid" || exit
if [ -r /proc/self/stat ]; then args=$(tr '\\0' ' ' < "/proc/$pid/cmdline")
else args=$(ps -ww -o args= -p "$pid"); fi
case $args in *"$1"*) kill -s KILL "$pid" ;; esac
`;

/** A PostgreSQL server under Patroni. Resolves once etcd is ready: Patroni would retry only after 5 s. */
export async function postgresNodeSpec(
  order: DatabaseNodeRunnerConfig,
  layout: DatabaseClusterLayout,
  folder: string,
): Promise<DatabaseNodeSpec> {
  const name = databaseNodeName('postgres', order.index);
  while (!(await releasePatroniLeaderKey(layout, scope, name))) await setTimeout(limits.startingPeriodMs);
  const has = (name: string): boolean => existsSync(join(folder, 'data', name));
  // A base backup writes `backup_label` first and `pg_control` last. Patroni does not redo an incomplete
  // backup, so it is removed.
  if (has('backup_label') && !has('global/pg_control')) rmSync(join(folder, 'data'), { recursive: true });
  const pool = connectToPostgresNode(layout, order.index);
  let hasDatabases = false;
  return {
    files: { 'patroni.yml': JSON.stringify(patroniConfig(order, layout, folder), null, 2) },
    command: [order.programs.patroni, join(folder, 'patroni.yml')],
    log: 'patroni.log',
    isDown: () => !has('postmaster.pid'),
    cleanUp: [killPostmaster, join(folder, 'data')],
    async check() {
      const role = await postgresReplicationRoleOf(pool, layout, order.index);
      if (role !== 'primary' || hasDatabases) return role;
      endPostgresBootstrap(order.dataFolder);
      const { rows } = await pool.query('SELECT datname FROM pg_database');
      for (const missing of order.databases.filter(
        (each) => !rows.some(({ datname }) => datname === each),
      )) {
        await pool.query(`CREATE DATABASE ${pg.escapeIdentifier(missing)}`);
      }
      hasDatabases = true;
      return role;
    },
  };
}

export function connectToPostgresNode(
  { postgres, password }: DatabaseClusterLayout,
  index: number,
  database = 'postgres',
): pg.Pool {
  const { port } = must(postgres[index], 'a PostgreSQL node');
  const server = { host: loopback, port, user: 'postgres', password, database, ssl: false };
  const timeouts = {
    connectionTimeoutMillis: limits.connectTimeoutMs,
    query_timeout: limits.queryTimeoutMs,
  };
  return new pg.Pool({ ...server, ...timeouts, max: 1 }).on('error', () => {});
}

/**
 * Returns the node's role once it is in service: a replica once it streams, and a primary once it has a
 * synchronous replica to fail over to.
 */
export async function postgresReplicationRoleOf(
  pool: pg.Pool,
  layout: DatabaseClusterLayout,
  index: number,
): ReturnType<DatabaseNodeSpec['check']> {
  const { rows } = await pool.query(`SELECT CASE
    WHEN pg_is_in_recovery() THEN (SELECT 'replica' FROM pg_stat_wal_receiver WHERE status = 'streaming')
    ELSE (SELECT 'primary' FROM pg_stat_replication WHERE sync_state = 'sync' LIMIT 1) END AS role`);
  if (rows[0].role !== 'primary') return rows[0].role ?? undefined;
  // Patroni is asked too, because it records the synchronous replica seconds after PostgreSQL begins to wait
  // for it.
  const signal = AbortSignal.timeout(limits.queryTimeoutMs);
  const response = await fetch(`http://${loopback}:${layout.postgres[index]?.api}/cluster`, { signal });
  const { members } = (await response.json()) as { members: { role: string }[] };
  return members.some(({ role }) => role === 'sync_standby') ? 'primary' : undefined;
}

/** The settings that Patroni stores in etcd, which apply to every node of the cluster. */
const patroniClusterSettings = {
  ttl: 20,
  loop_wait: 1,
  retry_timeout: 8,
  // A primary that crashes is replaced, not restarted. Patroni 2 calls this setting
  // `master_start_timeout`.
  primary_start_timeout: 0,
  master_start_timeout: 0,
  // A commit is never acknowledged before a replica has it, and only that replica can be promoted.
  synchronous_mode: true,
  synchronous_mode_strict: true,
  // The primary stays writable while etcd is down, as long as it reaches both replicas.
  failsafe_mode: true,
  postgresql: {
    use_pg_rewind: true,
    // No replication slots: a new primary gets them seconds late, and commits would wait for that.
    use_slots: false,
    parameters: { max_connections: 300, wal_keep_size: '512MB' },
  },
};

function patroniConfig(
  { index, programs }: DatabaseNodeRunnerConfig,
  { postgres, etcd, password }: DatabaseClusterLayout,
  folder: string,
): object {
  const own = must(postgres[index], 'a PostgreSQL node');
  const at = (port: number): string => `${loopback}:${port}`;
  const listen = (port: number): object => ({ listen: at(port), connect_address: at(port) });
  return {
    scope,
    name: databaseNodeName('postgres', index),
    log: { dir: folder, file_num: 1, file_size: 5_000_000 },
    restapi: { ...listen(own.api), authentication: { username: 'patroni', password } },
    etcd3: { hosts: etcd.map(({ port }) => at(port)), username: 'root', password },
    watchdog: { mode: 'off' },
    bootstrap: {
      dcs: patroniClusterSettings,
      initdb: [
        { auth: 'scram-sha-256' },
        { encoding: 'UTF8' },
        { locale: process.platform === 'linux' ? 'C.UTF-8' : 'en_US.UTF-8' },
      ],
    },
    postgresql: {
      ...listen(own.port),
      bin_dir: programs.postgresFolder,
      data_dir: join(folder, 'data'),
      pgpass: join(folder, 'pgpass'),
      authentication: {
        superuser: { username: 'postgres', password },
        replication: { username: 'replicator', password },
      },
      pg_hba: ['all', 'replication'].map((database) => `host ${database} all ${loopback}/32 scram-sha-256`),
      basebackup: { checkpoint: 'fast' },
      // A former primary that cannot be rewound is copied afresh from the new one.
      remove_data_directory_on_rewind_failure: true,
      parameters: {
        unix_socket_directories: '',
        password_encryption: 'scram-sha-256',
        shared_buffers: '64MB',
        // With `mmap`, shared memory files are in the data directory, so kill -9 leaves none behind in
        // /dev/shm.
        dynamic_shared_memory_type: 'mmap',
        wal_retrieve_retry_interval: '500ms',
        logging_collector: 'on',
        log_directory: join(folder, 'log'),
        log_filename: '%a.log',
        log_truncate_on_rotation: 'on',
      },
    },
  };
}
