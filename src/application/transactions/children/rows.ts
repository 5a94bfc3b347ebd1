/** How child sagas and their shared records (`ChildSagaFamily`) are found in the transaction log. */
import { hash } from 'node:crypto';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { TransactionLog } from '../coordinator/log.ts';
import type { TransactionLogQueryExecutor } from '../coordinator/table.ts';
import type { ChildSagaFamily } from '../core/family.ts';
import type { TransactionRecord } from '../core/record.ts';

/**
 * Derives a child's id from its family's id. That id is random and never exposed, so one child's id does not
 * reveal its siblings' ids.
 */
export const childSagaIdOf = (familyId: string, position: number): string =>
  hash('sha256', `${familyId} ${position}`).slice(0, 32);

export const rootSagaIdOf = ({ id, parent }: TransactionRecord): string => parent?.rootId ?? id;

/** The error for a row that a failover or a restore has removed. */
export const missingRowError = (what: string): HoldfastError =>
  new HoldfastError('unavailable', `The database has lost ${what}.`);

export async function readChildSagaFamily(
  log: TransactionLog,
  executor: TransactionLogQueryExecutor,
  id: string,
): Promise<ChildSagaFamily> {
  const text = `SELECT data FROM ${log.familiesTable} WHERE id = ?`;
  const [row] = await log.children.query<{ data: string }>(executor, text, [id]);
  if (row === undefined) throw missingRowError('the children of a step');
  return JSON.parse(row.data);
}

/** Returns the children at these positions, in that order. */
export async function readChildSagas(
  log: TransactionLog,
  familyId: string,
  positions: readonly number[],
): Promise<TransactionRecord[]> {
  const ids = positions.map((position) => childSagaIdOf(familyId, position));
  const found = new Map((await log.find(ids)).map((child) => [child.id, child]));
  if (found.size < ids.length) throw missingRowError('a child saga');
  return ids.map((id) => found.get(id) as TransactionRecord);
}

/** Splits a list into batches that each fit into one SQL statement. */
export function* splitIntoBatches<T>(list: readonly T[], lengthMax: number): Generator<T[]> {
  for (let start = 0; start < list.length; start += lengthMax) yield list.slice(start, start + lengthMax);
}
