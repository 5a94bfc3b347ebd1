import type { Clock } from '../../../foundation/host/index.ts';
import { DatabaseUnavailable, HeldByTransaction } from '../errors.ts';
import { limits } from '../limits.ts';
import { retryDeadlineMs } from '../retry.ts';
import { Semaphore } from '../semaphore.ts';
import type { PostgresConnection } from './connection.ts';
import type { AcquireConnectionOptions } from './pool.ts';
import type { ServiceSessionSettings } from './scope.ts';
import type { PostgresServerHandle } from './server.ts';

/**
 * One connection that is reserved for a caller's statements and transactions, which run in turn, until the
 * caller closes it.
 */
export class ReservedConnection {
  readonly server: PostgresServerHandle;
  readonly scope: ServiceSessionSettings;
  readonly #connection: PostgresConnection;
  readonly #clock: Clock;
  readonly #turn: Semaphore;
  /**
   * The reason why the reservation has ended. It cannot continue on another connection, which would lack the
   * session's settings and locks.
   */
  #endedBy: Error | undefined;

  static async open(
    server: PostgresServerHandle,
    scope: ServiceSessionSettings,
    clock: Clock,
  ): Promise<ReservedConnection> {
    const connection = await server.acquire({ scope });
    if (scope.settings.size === 0 || connection.isProxied)
      return new ReservedConnection(server, connection, clock);

    // The service's settings are applied only once, so that they do not overwrite the caller's own session
    // settings.
    await connection.command(scope.inSessionSql).catch((error: unknown) => {
      connection.release(true);
      throw server.translate(error, { isWrite: false });
    });
    connection.scope = scope.setInSession;
    return new ReservedConnection(server, connection, clock);
  }

  private constructor(server: PostgresServerHandle, connection: PostgresConnection, clock: Clock) {
    this.scope = connection.scope;
    this.server = server;
    this.#connection = connection;
    this.#clock = clock;
    this.#turn = new Semaphore(clock, { size: 1, reserve: 0 });

    connection.onReturn = (isBroken) => {
      if (isBroken) this.#end(new Error('The reserved connection was lost.'));
      this.#turn.release();
    };
  }

  async acquire(_options?: AcquireConnectionOptions): Promise<PostgresConnection> {
    const hasTurn = await this.#turn.acquire(retryDeadlineMs(this.#clock, limits.retryMsMax));
    const busy = 'The reserved connection is in use.';
    const problem = this.#endedBy ?? (hasTurn ? this.#connection.failure : new HeldByTransaction(busy));
    if (problem === undefined) return this.#connection;

    if (hasTurn) this.#turn.release();
    throw new DatabaseUnavailable(problem, { isTransient: false });
  }

  /** Closes the connection, so that the session's state reaches no other caller. */
  async close(): Promise<void> {
    // A pooler keeps the session for other clients.
    if (this.#connection.isProxied && this.#endedBy === undefined) await this.#connection.resetSession();
    this.#end(new Error('The reserved connection was used after its callback had ended.'));
  }

  #end(reason: Error): void {
    if (this.#endedBy !== undefined) return;
    this.#endedBy = reason;
    this.#connection.returnToPool(true);
    this.#turn.dismissWaiters();
  }
}
