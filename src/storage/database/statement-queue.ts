import { CommittedTransactionError, type ConnectionProvider, type DatabaseConnection } from 'kysely';

/** A connection, or the function that opens it for the first statement. */
type ConnectionSource = DatabaseConnection | (() => Promise<DatabaseConnection>);

/** Lends a transaction's connection to one statement at a time, in the order of their calls. */
export class SqlStatementQueue implements ConnectionProvider {
  #connection: ConnectionSource;
  /** Resolves when the last statement has finished. Undefined while none is running. */
  #last: Promise<void> | undefined;
  #end: 'commit' | 'rollback' | undefined;

  constructor(connection: ConnectionSource) {
    this.#connection = connection;
  }

  async provideConnection<T>(use: (connection: DatabaseConnection) => Promise<T>): Promise<T> {
    if (this.#end === 'commit') throw new CommittedTransactionError();
    const earlier = this.#last;
    const { promise: own, resolve } = Promise.withResolvers<void>();
    this.#last = own;
    try {
      if (earlier !== undefined) await earlier;
      if (this.#end === 'rollback') throw new Error('Transaction is already rolled back');
      if (typeof this.#connection === 'function') this.#connection = await this.#connection();
      return await use(this.#connection);
    } finally {
      if (this.#last === own) this.#last = undefined;
      resolve();
    }
  }

  /** Rejects further statements, and waits for running statements that the caller did not await. */
  close(end: 'commit' | 'rollback'): Promise<void> | undefined {
    this.#end = end;
    return this.#last;
  }
}
