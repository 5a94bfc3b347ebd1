import { after, type Clock } from '../../../foundation/host/index.ts';
import { doublingMs } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { PostgresHostGroup } from './cluster.ts';
import type { PostgresConnection } from './connection.ts';
import type { WalPosition } from './core/positions.ts';
import type { PostgresServerHandle } from './server.ts';

export interface ReplicaConnection {
  readonly server: PostgresServerHandle;
  readonly connection: PostgresConnection;
}

interface Skipped {
  readonly reason: 'lag' | 'failure';
  /** When the replica is tried again, in the background. */
  readonly retryAtMs: number;
}

/** A period in which a replica has lagged again and again. */
interface LagPeriod {
  readonly firstMs: number;
  readonly lastMs: number;
}

/** The result is NULL once the server has been promoted. */
const replayedSql = `SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() - '0/0' END AS lsn`;

/** Chooses, round-robin, a replica that has replayed everything that a read must see. */
export class ReadReplicaSelector {
  readonly #cluster: PostgresHostGroup;
  readonly #clock: Clock;
  readonly #skipped = new Map<PostgresServerHandle, Skipped>();
  readonly #lags = new Map<PostgresServerHandle, LagPeriod>();
  #turn = 0;
  #inFlight: Promise<unknown> = Promise.resolve();
  /**
   * A query for the primary's WAL position that has not been sent yet, so further reads can still share it.
   */
  #next: Promise<WalPosition> | undefined;

  constructor(cluster: PostgresHostGroup, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  /** Returns undefined if the read should go to the primary. The caller releases the connection. */
  async choose(stalenessMsMax: number): Promise<ReplicaConnection | undefined> {
    const cluster = this.#cluster;
    const replicas = cluster.servers.filter((server) => cluster.roleOf(server) === 'replica');
    if (replicas.length === 0) return undefined;
    const sinceMs = this.#clock.nowMs() - stalenessMsMax;
    const known = stalenessMsMax > 0 ? cluster.positions.requiredFor(sinceMs) : undefined;
    const position = known ?? (await this.#currentPosition());
    const usable = replicas.filter((server) => this.#isUsable(server, position));
    const endMs = this.#clock.nowMs() + limits.replicaWaitMs;
    const first = this.#turn++;
    for (let index = 0; index < usable.length; index++) {
      const server = usable[(first + index) % usable.length] as PostgresServerHandle;
      const connection = await this.#reach(server, position, endMs);
      if (connection !== undefined) return { server, connection };
    }
    return undefined;
  }

  skip(server: PostgresServerHandle, reason: Skipped['reason']): void {
    const pauseMs = reason === 'lag' ? this.#recordLag(server) : limits.probeMs;
    this.#skipped.set(server, { reason, retryAtMs: this.#clock.nowMs() + pauseMs });
  }

  /** Returns the pause before the next check. It is long for a lag that recurs, which makes reads wait. */
  #recordLag(server: PostgresServerHandle): number {
    const nowMs = this.#clock.nowMs();
    const period = this.#lags.get(server);
    const isRecurring = period !== undefined && nowMs - period.lastMs < limits.lagForgottenMs;
    const firstMs = isRecurring ? period.firstMs : nowMs;
    this.#lags.set(server, { firstMs, lastMs: nowMs });

    return nowMs - firstMs < limits.probeMs ? limits.lagRecheckMs : limits.probeMs;
  }

  /**
   * Reads share one request to the primary. A read never joins a request that was already sent, because its
   * response could miss a commit that was acknowledged before the read began.
   */
  #currentPosition(): Promise<WalPosition> {
    if (this.#next !== undefined) return this.#next;
    const next = this.#inFlight.then(() => {
      this.#next = undefined;
      return this.#cluster.primary('read').position();
    });
    this.#next = next;
    this.#inFlight = next.catch(() => {});
    return next;
  }

  #isUsable(server: PostgresServerHandle, position: WalPosition): boolean {
    const replayed = server.health?.position;
    if (replayed?.timeline !== position.timeline) return false;
    const skipped = this.#skipped.get(server);
    if (skipped === undefined) return true;
    if (this.#clock.nowMs() >= skipped.retryAtMs) {
      // Check the skipped replica again in the background, so that a replica that keeps lagging does not
      // delay reads. The longer pause keeps checks from piling up on a server that hangs.
      this.#skipped.set(server, { ...skipped, retryAtMs: this.#clock.nowMs() + limits.probeMs });
      void this.#currentPosition()
        .then((current) => this.#reach(server, current, this.#clock.nowMs() + limits.replicaWaitMs))
        .then((connection) => {
          connection?.release();
          if (connection !== undefined) this.#skipped.delete(server);
        })
        .catch(() => {});
    }
    // A lagging replica still serves the reads that it is known to be recent enough for.
    return skipped.reason === 'lag' && replayed.lsn >= position.lsn;
  }

  /**
   * Returns a connection to the replica once it has replayed the WAL up to the given position. Otherwise
   * marks the replica as skipped and returns undefined.
   */
  async #reach(
    server: PostgresServerHandle,
    { lsn }: WalPosition,
    endMs: number,
  ): Promise<PostgresConnection | undefined> {
    let connection: PostgresConnection | undefined;
    try {
      connection = await server.acquire({ waitMs: limits.connectTimeoutMs });
      for (let polls = 0; connection.replayedLsn < lsn; polls++) {
        const pauseMs = polls === 0 ? 0 : doublingMs(1, polls - 1);
        const leftMs = endMs - this.#clock.nowMs();
        if (pauseMs > 0 && leftMs <= 0) break;
        if (pauseMs >= limits.walFlushPauseMs) this.#flushPrimary(lsn);
        if (pauseMs > 0) await after(this.#clock, Math.min(pauseMs, leftMs));
        const row = await connection.command<{ lsn: string | null }>(replayedSql, limits.connectTimeoutMs);
        connection.replayedLsn = BigInt(row.lsn ?? -1);
      }
      if (connection.replayedLsn >= lsn) return connection;
      connection.release();
      this.skip(server, 'lag');
    } catch {
      connection?.release(true);
      this.skip(server, 'failure');
    }
    return undefined;
  }

  #flushPrimary(lsn: bigint): void {
    const cluster = this.#cluster;
    cluster.servers.find((server) => cluster.roleOf(server) === 'primary')?.flushUpTo(lsn);
  }
}
