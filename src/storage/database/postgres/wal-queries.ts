/** The queries that read a server's role, timeline and WAL position. */
import { userFunctionsVersionSql } from './user-functions.ts';

export interface WalQueries {
  readonly health: string;
  /**
   * An expression that identifies a period in which no transaction id is reused. A failover ends such a
   * period. So does crash recovery, which keeps the WAL timeline but resets the server's statistics.
   */
  readonly epoch: string;
}

/** Any transaction may commit asynchronously, so only the insert position is past all acknowledged ones. */
const primaryLsn = "pg_current_wal_insert_lsn() - '0/0'";
const isUnflushed = 'pg_current_wal_insert_lsn() > pg_current_wal_flush_lsn()';
const primaryTimeline = `('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int`;

/**
 * Takes the highest of three sources, because the control file records a new timeline late, and the WAL
 * receiver's view needs the role pg_read_all_stats.
 */
const standbyTimeline = `GREATEST((SELECT received_tli FROM pg_stat_wal_receiver),
  (pg_control_checkpoint()).timeline_id, (pg_control_recovery()).min_recovery_end_timeline)`;

const mode = `CASE WHEN standby THEN 'standby'
  WHEN current_setting('transaction_read_only')::bool THEN 'read-only' ELSE 'writable' END`;

const startTimes = `concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()),
  extract(epoch FROM pg_stat_get_bgwriter_stat_reset_time()))`;

const epoch = `concat_ws(' ', CASE WHEN NOT pg_is_in_recovery() THEN ${primaryTimeline} END, ${startTimes})`;

export const walQueries: WalQueries = {
  epoch,
  health: `SELECT ${mode} AS mode,
    CASE WHEN standby THEN pg_last_wal_replay_lsn() - '0/0' ELSE ${primaryLsn} END AS lsn,
    CASE WHEN NOT standby THEN ${isUnflushed} END AS is_unflushed,
    CASE WHEN standby THEN ${standbyTimeline} ELSE ${primaryTimeline} END AS timeline_id,
    (pg_control_system()).system_identifier::text AS system_id, ${epoch} AS epoch,
    ${userFunctionsVersionSql} AS functions_version
    FROM pg_is_in_recovery() AS standby`,
};

/** For a single host that refuses the WAL functions. No position or timeline is compared with its own. */
export const queriesWithoutWal: WalQueries = {
  epoch: startTimes,
  health: `SELECT ${mode} AS mode, '0' AS lsn, 0 AS timeline_id, '' AS system_id, ${startTimes} AS epoch,
    ${userFunctionsVersionSql} AS functions_version
    FROM pg_is_in_recovery() AS standby`,
};

export const positionSql = `SELECT ${primaryLsn} AS lsn, ${primaryTimeline} AS timeline_id`;

/**
 * Replicas get only flushed WAL, and an idle primary may leave records unflushed for 15 s. The commit of this
 * empty message flushes them.
 */
export const flushWalSql = (lsn: bigint): string => `SELECT set_config('synchronous_commit', 'local', true),
  pg_logical_emit_message(true, 'holdfast', '') WHERE pg_current_wal_flush_lsn() - '0/0' < ${lsn}`;
