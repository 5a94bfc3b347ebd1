import { isDeepStrictEqual } from 'node:util';
import type { Result, Statement } from '../engine.ts';
import { DatabaseUnavailable } from '../errors.ts';
import { operationOf } from '../operation.ts';
import { outlineOf } from '../sql-text.ts';

type Send = (statement: Statement) => Promise<Result>;

/** PostgreSQL takes no snapshot for these statements. */
const withoutSnapshot = /^(lock|set|reset|show) /;
const changesIsolation = /^set (local )?transaction/;

/**
 * The statements of a transaction before its handler's first query.
 *
 * PostgreSQL takes the snapshot at the first query, so a handler that begins with LOCK TABLE expects to see
 * all that was committed before it got the lock. But the platform may have queried already, for example to
 * claim an idempotency key. The transaction then starts over with the handler's statements first. The handler
 * has read nothing yet, so it cannot tell.
 */
export class Prologue {
  readonly #ofHandler: Statement[] = [];
  readonly #ofPlatform: { readonly statement: Statement; readonly result: Result }[] = [];
  readonly #isExclusive: boolean;
  #isOver = false;

  /** An exclusive transaction has queried for its lock. */
  constructor(isExclusive: boolean) {
    this.#isExclusive = isExclusive;
  }

  /** Whether the statement has to run before the queries that the platform has made. */
  mustGoFirst({ sql }: Statement): boolean {
    const hasSnapshot = this.#isExclusive || this.#ofPlatform.length > 0;
    if (this.#isOver || !hasSnapshot || operationOf(sql).kind !== 'other') return false;

    // What the platform has read stays valid only under the isolation that it chose.
    const hasRead = this.#ofPlatform.some(({ statement }) => operationOf(statement.sql).kind === 'read');
    const outline = outlineOf(sql);
    return outline.startsWith('lock ') || (changesIsolation.test(outline) && !hasRead);
  }

  record(statement: Statement, result: Result): void {
    if (this.#isOver) return;

    const { sql, bookkeeping } = statement;
    if (bookkeeping !== undefined) {
      this.#ofPlatform.push({ statement, result });
    } else if (operationOf(sql).kind === 'other' && withoutSnapshot.test(outlineOf(sql))) {
      this.#ofHandler.push(statement);
    } else {
      this.#isOver = true;
    }
  }

  async repeatHandler(send: Send): Promise<void> {
    for (const statement of this.#ofHandler) await send(statement);
  }

  /** The platform has acted on the first results, so a different one is a conflict. */
  async repeatPlatform(send: Send): Promise<void> {
    for (const { statement, result } of this.#ofPlatform) {
      const { rows, numAffectedRows } = await send(statement);
      if (numAffectedRows === result.numAffectedRows && isDeepStrictEqual(rows, [...result.rows])) continue;

      const cause = new Error('Another transaction committed while this one waited for a lock.');
      throw new DatabaseUnavailable(cause, { isTransient: true, isConflict: true });
    }
  }
}
