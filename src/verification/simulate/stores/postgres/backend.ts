import type { Socket } from 'node:net';
import { SimulationEscapeError } from '../../../virtual-node/index.ts';
import { limits } from '../../primitives/limits.ts';
import {
  encodeQueryMessage,
  type PostgresMessage,
  PostgresMessageReader,
  postgresErrorField,
  postgresMessageHeaderBytes,
  postgresMessageTypeOf,
  postgresServerMessageTypes,
  type TransactionStatus,
  transactionStatus,
} from './wire.ts';

/**
 * Makes lock waits fail at once, because the server would grant locks in an order that the seed cannot
 * control.
 */
const settings = `SET lock_timeout = 1; SET statement_timeout = 0;
  SET idle_in_transaction_session_timeout = 0; SET synchronous_commit = off`;

/**
 * A real connection. `pg` opens it, and then it carries the messages of one simulated connection at a time.
 */
export class PostgresBackendConnection {
  readonly database: string;
  readonly pid: number;
  status: TransactionStatus = transactionStatus.idle;
  readonly #socket: Socket;
  readonly #reader = new PostgresMessageReader();
  readonly #waiting: PromiseWithResolvers<PostgresMessage[]>[] = [];
  readonly #notifications: PostgresMessage[] = [];
  #received: PostgresMessage[] = [];
  #failure: Error | undefined;

  constructor(socket: Socket, pid: number, database: string) {
    this.database = database;
    this.pid = pid;
    this.#socket = socket;
    this.#socket.removeAllListeners('data').on('data', (bytes: Buffer) => this.#read(bytes));

    // A real-time timeout is the fallback, because `lock_timeout` does not cover every wait, and a statement
    // may have reset it.
    this.#socket.setTimeout(limits.statementRealMsMax).on('timeout', () => {
      if (this.#waiting.length === 0) return;

      this.#failure = new SimulationEscapeError(
        'ran a statement that keeps waiting inside PostgreSQL',
        'avoid DEFERRABLE transactions, and do not reset lock_timeout',
      );
      this.close();
    });

    this.#socket.on('close', () => {
      this.#failure ??= new SimulationEscapeError(
        'lost its connection to PostgreSQL',
        'check the server and run it again',
      );
      for (const each of this.#waiting.splice(0)) each.reject(this.#failure);
    });
  }

  /** Sends messages that end in one Sync or Query, and resolves to the response up to ReadyForQuery. */
  send(messages: readonly PostgresMessage[]): Promise<PostgresMessage[]> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);

    const waiting = Promise.withResolvers<PostgresMessage[]>();
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }

    this.#waiting.push(waiting);
    for (const each of messages) this.#socket.write(each);
    return waiting.promise;
  }

  /** Runs statements of the simulation itself, which must succeed. */
  async command(sql: string): Promise<void> {
    const problem = postgresErrorField(await this.send([encodeQueryMessage(sql)]), 'text');
    if (problem !== undefined)
      throw new SimulationEscapeError(
        `made "${sql.slice(0, 40)}" fail (${problem})`,
        "check the connection's settings",
      );
  }

  /** Ends the transaction, releases the session's locks, and resets its settings. */
  async reset(): Promise<void> {
    await Promise.all([
      this.status === transactionStatus.idle ? undefined : this.command('ROLLBACK'),
      this.command('DISCARD ALL'),
      this.applySettings(),
    ]);
    this.#notifications.length = 0;
  }

  applySettings(): Promise<void> {
    return this.command(settings);
  }

  /** The server sends the notifications of all earlier commits before it responds to a query. */
  async takeNotifications(): Promise<PostgresMessage[]> {
    await this.command('');
    return this.#notifications.splice(0);
  }

  /** Gives the socket to the caller. This object must not be used afterwards. */
  detach(): Socket {
    return this.#socket.removeAllListeners('data');
  }

  close(): void {
    this.#socket.destroy();
  }

  #read(bytes: Buffer): void {
    for (const message of this.#reader.read(bytes)) {
      if (postgresMessageTypeOf(message) === postgresServerMessageTypes.notification) {
        // The sender's process id is zeroed, because it differs from run to run.
        message.fill(0, postgresMessageHeaderBytes, postgresMessageHeaderBytes + 4);
        this.#notifications.push(message);
        continue;
      }

      this.#received.push(message);
      if (postgresMessageTypeOf(message) !== postgresServerMessageTypes.ready) continue;

      this.status = message.toString('latin1', postgresMessageHeaderBytes) as TransactionStatus;
      this.#waiting.shift()?.resolve(this.#received);
      this.#received = [];
    }
  }
}
