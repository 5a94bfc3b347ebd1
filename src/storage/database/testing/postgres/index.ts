/** PostgreSQL for tests: a database on the local server, or servers of the test's own on free ports. */
export { PostgresCluster, type PostgresClusterOptions, type PostgresServer } from './cluster.ts';
export { askPostgres, newPostgres, serverUrl as postgresUrl } from './local.ts';
export { startPgBouncer } from './pgbouncer.ts';
export { FaultyProxy } from './proxy.ts';
/** @internal */
export { restoreDump } from './restore-dump.ts';
