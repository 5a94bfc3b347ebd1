import { isDeepStrictEqual } from 'node:util';
import type { SqlStatement, StatementResult } from '../engine.ts';
import { DatabaseUnavailable } from '../errors.ts';
import { classifyStatement } from '../operation.ts';
import { stripSqlLiteralsAndComments } from '../sql-text.ts';

type Send = (statement: SqlStatement) => Promise<StatementResult>;

/** PostgreSQL takes no snapshot for these statements. */
const withoutSnapshot = /^(lock|set|reset|show) /;
const savepointCommands: ReadonlySet<string> = new Set(['SAVEPOINT', 'RELEASE', 'ROLLBACK']);
const changesIsolation = /^set (local )?transaction/;

/**
 * Sets a marker that reveals whether a rollback to a savepoint has undone the statements sent before it,
 * because the rollback undoes the marker too.
 */
const setMarker: SqlStatement = { sql: "SET LOCAL holdfast.prologue = 'repeated'", parameters: [] };
const findMarker: SqlStatement = {
  sql: "SELECT 1 AS found WHERE current_setting('holdfast.prologue', true) = 'repeated'",
  parameters: [],
};

/**
 * The statements of a transaction before its handler's first query.
 *
 * PostgreSQL takes the snapshot at the first query, so a handler that begins with LOCK TABLE expects to see
 * all that was committed before it got the lock. But the platform may have queried already, for example to
 * claim an idempotency key. The transaction then starts over with the handler's statements first. The handler
 * has read nothing yet, so it cannot tell. If that puts the platform's statements inside a savepoint of the
 * handler, they are repeated once more after a rollback to it.
 */
export class TransactionSetupStatements {
  readonly #ofHandler: SqlStatement[] = [];
  readonly #ofPlatform: { readonly statement: SqlStatement; readonly result: StatementResult }[] = [];
  readonly #isExclusive: boolean;
  #isOver = false;
  #hasSavepoint = false;
  #isPlatformInSavepoint = false;

  /** `isExclusive` means that the transaction has already run a query, to take its lock. */
  constructor(isExclusive: boolean) {
    this.#isExclusive = isExclusive;
  }

  /**
   * Whether the handler's statement must run before the platform's earlier queries, so that the transaction
   * has to start over.
   */
  mustGoFirst({ sql }: SqlStatement): boolean {
    const hasSnapshot = this.#isExclusive || this.#ofPlatform.length > 0;
    if (this.#isOver || !hasSnapshot || classifyStatement(sql).kind !== 'other') return false;

    // The handler's change of isolation level cannot be moved before the platform's statements once those
    // have read data, because their results are valid only under the platform's isolation level.
    const hasRead = this.#ofPlatform.some(
      ({ statement }) => classifyStatement(statement.sql).kind === 'read',
    );
    const outline = stripSqlLiteralsAndComments(sql);
    return (
      outline.startsWith('lock ') || (changesIsolation.test(outline) && !hasRead && !this.#hasSavepoint)
    );
  }

  record(statement: SqlStatement, result: StatementResult): void {
    if (this.#isOver) return;

    const { sql, bookkeeping } = statement;
    const { name, kind } = classifyStatement(sql);
    if (bookkeeping !== undefined) {
      // What the handler publishes or enqueues inside a savepoint must roll back with it.
      if (this.#hasSavepoint) this.#isOver = true;
      else this.#ofPlatform.push({ statement, result });
    } else if (savepointCommands.has(name) && !this.#isExclusive) {
      // The exclusive lock must not move into a savepoint, whose rollback would release it.
      this.#hasSavepoint = true;
      this.#ofHandler.push(statement);
    } else if (kind === 'other' && withoutSnapshot.test(stripSqlLiteralsAndComments(sql))) {
      this.#ofHandler.push(statement);
    } else {
      this.#isOver = true;
    }
  }

  async repeatHandler(send: Send): Promise<void> {
    this.#isPlatformInSavepoint = this.#hasSavepoint;
    for (const statement of this.#ofHandler) await send(statement);
  }

  /**
   * Repeats the platform's statements. The platform has already acted on their first results, so a different
   * result counts as a transaction conflict.
   */
  async repeatPlatform(send: Send): Promise<void> {
    for (const { statement, result } of this.#ofPlatform) {
      const { rows, numAffectedRows } = await send(statement);
      if (numAffectedRows === result.numAffectedRows && isDeepStrictEqual(rows, [...result.rows])) continue;

      const cause = new Error('Another transaction committed while this one waited for a lock.');
      throw new DatabaseUnavailable(cause, { isTransient: true, isConflict: true });
    }
    if (this.#isPlatformInSavepoint) await send(setMarker);
  }

  mayUndoPlatform({ sql }: SqlStatement): boolean {
    return this.#isPlatformInSavepoint && classifyStatement(sql).name === 'ROLLBACK';
  }

  async repeatPlatformIfUndone(send: Send): Promise<void> {
    const { rows } = await send(findMarker);
    if (rows.length === 0) await this.repeatPlatform(send);
  }
}
