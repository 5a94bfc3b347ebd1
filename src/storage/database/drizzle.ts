import { CompiledQuery, type Transaction } from 'kysely';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { SqlStatement } from './engine.ts';

/** The callback that `drizzle-orm/pg-proxy` and `drizzle-orm/sqlite-proxy` take. */
type DrizzleDriver = (sql: string, parameters: unknown[], method: string) => Promise<{ rows: unknown[] }>;

/**
 * Lets Drizzle run its statements in `tx`, so that they commit, roll back and are retried with it.
 *
 * ```ts
 * await drizzle(drizzleDriver(tx)).insert(orders).values(order);
 * await tx.publish(OrderPlaced, order);
 * ```
 */
export function drizzleDriver<Tables>(tx: Transaction<Tables>): DrizzleDriver {
  if (tx?.isTransaction !== true) {
    throw new HoldfastError('internal', 'drizzleDriver needs a transaction: pass tx, not the database.');
  }
  const plain = tx.withoutPlugins();
  return async (sql, parameters, method) => {
    const rawRows: SqlStatement['rawRows'] = method === 'execute' ? 'objects' : 'arrays';
    const query = { ...CompiledQuery.raw(sql, parameters), rawRows };
    const { rows } = await plain.executeQuery(query);
    // For `get` Drizzle expects the first row itself, or undefined.
    return { rows: method === 'get' ? (rows[0] as unknown[]) : rows };
  };
}

/**
 * Unwraps a statement's error from Drizzle's wrapper, whose message lists the parameters. The wrapper would
 * hide a conflict from the retry logic and an outage from the client, and put the parameters into the log.
 */
export function withoutDrizzleWrapper(error: unknown): unknown {
  const isWrapper = error instanceof Error && 'query' in error && 'params' in error;
  return isWrapper && error.cause !== undefined ? error.cause : error;
}
