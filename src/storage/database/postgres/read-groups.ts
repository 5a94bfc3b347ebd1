import type { Clock } from '../../../foundation/host/index.ts';
import type { Result, Statement } from '../engine.ts';
import { limits } from '../limits.ts';
import type { PostgresConnection } from './connection.ts';
import { failureOf } from './errors.ts';
import type { Server } from './server.ts';

interface Read {
  readonly statement: Statement;
  resolve(result: Result): void;
  reject(error: unknown): void;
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
    return new Promise((resolve, reject) => {
      const read = { statement, resolve, reject };
      const group = this.#waiting.get(sql);
      if (group?.server === server && group.reads.length < (this.#sizes.get(sql) ?? 1)) {
        group.reads.push(read);
      } else void this.#run(sql, { server, reads: [read] });
    });
  }

  async #run(sql: string, group: Group): Promise<void> {
    const { server, reads } = group;
    this.#waiting.set(sql, group);
    let connection: PostgresConnection;
    try {
      connection = await server.acquire();
    } catch (error) {
      for (const { reject } of reads) reject(error);
      return;
    } finally {
      if (this.#waiting.get(sql) === group) this.#waiting.delete(sql);
    }
    this.#send(sql, group, connection);
  }

  #send(sql: string, { server, reads }: Group, connection: PostgresConnection): void {
    const startMs = this.#clock.nowMs();
    const pending = new Set(reads);
    let isBroken = false;
    // The connection is closed after the running read. The server stops the copies once it notices that.
    const dissolve = (): void => {
      this.#sizes.delete(sql);
      for (const read of [...pending].slice(1)) {
        isBroken = true;
        pending.delete(read);
        void this.#run(sql, { server, reads: [read] });
      }
    };
    const timer = reads.length > 1 ? this.#clock.setTimer(limits.groupedReadsMsMax, dissolve) : undefined;
    const end = (read: Read, outcome: () => void): void => {
      if (!pending.delete(read)) return;
      if (pending.size === 0) {
        timer?.cancel();
        connection.release(isBroken);
        if (!connection.isProxied) this.#resize(sql, (this.#clock.nowMs() - startMs) / reads.length);
      }
      outcome();
    };
    connection.together(() => {
      for (const read of reads) {
        server.query(connection, read.statement, retried).then(
          (result) => end(read, () => read.resolve(result)),
          (error: unknown) => {
            isBroken ||= failureOf(error) === 'connection';
            end(read, () => read.reject(server.translate(error, { isWrite: false })));
          },
        );
      }
    });
  }

  #resize(sql: string, msPerRead: number): void {
    if (sql.length > limits.spanStatementLengthMax) return;
    if (this.#sizes.size >= limits.timedStatementsMax) this.#sizes.clear();
    this.#sizes.set(sql, Math.min(Math.floor(limits.groupedReadsMs / msPerRead), limits.groupedReadsMax));
  }
}

const retried = { isRetried: true };
