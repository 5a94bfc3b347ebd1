import type { PostgresBackendConnection } from './backend.ts';
import type { PostgresWireStatement } from './statement.ts';
import { setVirtualClockSql } from './virtual-sql.ts';
import {
  encodePostgresMessage,
  type PostgresMessage,
  postgresClientMessageTypes,
  postgresErrorField,
  transactionStatus,
} from './wire.ts';

const savepoint = 'holdfast_lockstep';

/** Resolves to the backends that `pid` waits for, and cancels its statement. */
export type FindBlockingBackends = (pid: number, isOver: () => boolean) => Promise<number[]>;

const lockNotAvailable = '55P03';

/** `NOWAIT` fails with the same code as a lock timeout, so the routine that raised it is checked too. */
const isLockTimeout = (response: readonly PostgresMessage[]): boolean =>
  postgresErrorField(response, 'code') === lockNotAvailable &&
  postgresErrorField(response, 'routine') === 'ProcessInterrupts';

/** Runs statements on a real connection. A statement that would wait for a lock is rolled back instead. */
export class PostgresStatementRunner {
  readonly backend: PostgresBackendConnection;
  #hasSavepoint = false;

  constructor(backend: PostgresBackendConnection) {
    this.backend = backend;
  }

  /**
   * Runs a statement once. After the result `blocked` it can be tried again. After `commit blocked` its
   * transaction has been lost. `wallMs` is undefined for a statement that cannot read the clock.
   */
  async attempt(
    statement: PostgresWireStatement,
    wallMs: number | undefined,
  ): Promise<PostgresMessage[] | 'blocked' | 'commit blocked'> {
    const { backend } = this;
    const { status } = backend;
    const isInTransaction = status === transactionStatus.open;
    const isGuarded = isInTransaction && !statement.isControl;

    const preparations = wallMs === undefined ? [] : [setVirtualClockSql(wallMs, !isInTransaction)];
    if (isGuarded && this.#hasSavepoint) preparations.push(`RELEASE ${savepoint}`);
    if (isGuarded) preparations.push(`SAVEPOINT ${savepoint}`);
    this.#hasSavepoint = isGuarded;

    const needsPreparation = preparations.length > 0 && status !== transactionStatus.failed;
    const prepared = needsPreparation ? backend.command(preparations.join(';')) : undefined;
    const [response] = await Promise.all([backend.send(statement.messages), prepared]);

    const hasReset = statement.executions.some(({ command }) => command.resetsSettings);
    if (hasReset && backend.status !== transactionStatus.failed) await backend.applySettings();

    if (!isLockTimeout(response)) return response;
    if (isInTransaction && !isGuarded) return 'commit blocked';

    await this.#undo(statement);
    return 'blocked';
  }

  /**
   * Runs a blocked statement without the lock timeout, so that `observe` can query which backends block it.
   */
  async findBlockers(statement: PostgresWireStatement, observe: FindBlockingBackends): Promise<number[]> {
    const { backend } = this;
    if (backend.status === transactionStatus.failed || statement.isControl) return [];
    if (backend.status === transactionStatus.idle) await backend.command('BEGIN');

    let isOver = false;
    await backend.command('SET LOCAL lock_timeout = 0');
    const running = backend.send(statement.messages).finally(() => {
      isOver = true;
    });
    const [blockers] = await Promise.all([observe(backend.pid, () => isOver), running]);

    await this.#undo(statement);
    return blockers;
  }

  async #undo({ names }: PostgresWireStatement): Promise<void> {
    const { backend } = this;
    if (this.#hasSavepoint) await backend.command(`ROLLBACK TO ${savepoint}`);
    else if (backend.status !== transactionStatus.idle) await backend.command('ROLLBACK');

    const closes = names.map((name) =>
      encodePostgresMessage(postgresClientMessageTypes.close, `S${name}\0`),
    );
    if (closes.length > 0)
      await backend.send([...closes, encodePostgresMessage(postgresClientMessageTypes.sync)]);
  }
}
