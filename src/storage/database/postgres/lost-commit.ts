import { after, type Clock } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';
import { retryDeadlineMs } from '../retry.ts';
import type { PostgresHostGroup } from './cluster.ts';
import { type WalQueries, walQueries } from './wal-queries.ts';

type CommitOutcome = 'committed' | 'aborted' | 'unknown';
type TransactionStatus = CommitOutcome | 'in progress';

interface LostCommit {
  readonly cluster: PostgresHostGroup;
  readonly clock: Clock;
  readonly id: string;
  /**
   * The server's epoch from before the transaction began. It changes at a failover or a crash
   * recovery.
   */
  readonly epoch: string | undefined;
}

// After a failover or a crash recovery, the id may belong to another transaction. The WAL message makes this
// statement wait for synchronous replicas, as the interrupted COMMIT would have.
const statusSql = ({ epoch }: WalQueries): string => `SELECT
  CASE WHEN ${epoch} = $1 THEN pg_xact_status($2) END AS status,
  pg_logical_emit_message(true, 'holdfast', '')`;

/** Queries a transaction's outcome after the response to its COMMIT was lost. */
export async function resolveUnknownCommitOutcome(commit: LostCommit): Promise<CommitOutcome> {
  const { clock } = commit;
  const endMs = retryDeadlineMs(clock);

  for (;;) {
    const status = await queryStatus(commit).catch(() => 'in progress' as const);
    if (status !== 'in progress') return status;
    if (clock.nowMs() + limits.backoffMsMax >= endMs) return 'unknown';
    await after(clock, limits.backoffMsMax);
  }
}

async function queryStatus({ cluster, epoch, id }: LostCommit): Promise<TransactionStatus> {
  const server = cluster.primary('write');
  const connection = await server.acquire({ isUrgent: true });
  try {
    const statement = { sql: statusSql(server.queries ?? walQueries), parameters: [epoch, id] };
    const { received } = await connection.query(statement, { timeoutMs: limits.connectTimeoutMs });
    connection.release();
    return (received[0] as { status: TransactionStatus | null }).status ?? 'unknown';
  } catch (error) {
    connection.release(true);
    throw error;
  }
}
