import type { Clock } from '../../../foundation/host/index.ts';
import type { Result, Statement } from '../engine.ts';
import { limits } from '../limits.ts';
import type { PostgresConnection } from './connection.ts';
import { failureOf } from './errors.ts';
import type { Server } from './server.ts';

interface Read {
  readonly statement: Statement;
  resolve(result: Promise<Result>): void;
}

interface Group {
  readonly server: Server;
  readonly reads: Read[];
}

/**
 * Runs reads outside transactions. Executions of one quick statement that wait for a connection at the same
 * time share it, and so one system call. They run one after the other, so different statements never share.
 */
export class ReadGroups {
  readonly #clock: Clock;
  /** By statement: the group that waits for a connection, and how many reads a group may have. */
  readonly #waiting = new Map<string, Group>();
  readonly #sizes = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  read(server: Server, statement: Statement): Promise<Result> {
    const { sql } = statement;
    return new Promise((resolve) => {
      const group = this.#waiting.get(sql);
      if (group?.server === server && group.reads.length < (this.#sizes.get(sql) ?? 1)) {
        group.reads.push({ statement, resolve });
      } else void this.#run(sql, { server, reads: [{ statement, resolve }] });
    });
  }

  async #run(sql: string, group: Group): Promise<void> {
    const { server, reads } = group;
    this.#waiting.set(sql, group);
    let connection: PostgresConnection;
    try {
      connection = await server.acquire();
    } catch (error) {
      for (const { resolve } of reads) resolve(Promise.reject(error));
      return;
    } finally {
      if (this.#waiting.get(sql) === group) this.#waiting.delete(sql);
    }
    const startMs = this.#clock.nowMs();
    let [left, isBroken] = [reads.length, false];
    /** Set after a timeout. The reads behind it fail too, and do not each wait as long again. */
    let refusal: unknown;
    const send = async (statement: Statement): Promise<Result> => {
      try {
        return await server.query(connection, statement, retried);
      } catch (error) {
        const failure = failureOf(error);
        isBroken ||= failure === 'connection';
        if (failure === 'refused') refusal ??= error;
        throw server.translate(failure === 'connection' ? (refusal ?? error) : error, { isWrite: false });
      } finally {
        const tookMs = this.#clock.nowMs() - startMs;
        if (--left === 0) {
          connection.release(isBroken);
          if (!connection.isProxied) this.#resize(sql, tookMs / reads.length);
        } else if (refusal !== undefined || tookMs > limits.groupedReadsMsMax) {
          // Unless there was a timeout, the others are then retried separately.
          isBroken = true;
          connection.abort();
        }
      }
    };
    connection.together(() => {
      for (const { statement, resolve } of reads) resolve(send(statement));
    });
  }

  #resize(sql: string, msPerRead: number): void {
    if (sql.length > limits.spanStatementLengthMax) return;
    if (this.#sizes.size >= limits.timedStatementsMax) this.#sizes.clear();
    this.#sizes.set(sql, Math.min(Math.floor(limits.groupedReadsMs / msPerRead), limits.groupedReadsMax));
  }
}

const retried = { isRetried: true };
