import { setImmediate } from 'node:timers/promises';
import { limits } from '../../contracts/files/limits.ts';
import { problemOf } from '../../contracts/files/problems.ts';
import type { Problem } from '../../contracts/transfer.ts';

export type Rejection = Problem & { readonly row: number };

/** Lets other requests run between the batches, which awaiting SQLite alone would not. */
export async function* inBatches<Item>(items: readonly Item[]): AsyncGenerator<Item[]> {
  for (let start = 0; start < items.length; start += limits.batchRows) {
    yield items.slice(start, start + limits.batchRows);
    await setImmediate();
  }
}

/** Maps the rows of a file, and adds those with a problem to `rejected`. */
export function mapOrReject<Row extends { readonly row: number }, Result>(
  rows: readonly Row[],
  rejected: Rejection[],
  map: (row: Row) => Result | undefined,
): Result[] {
  return rows.flatMap((each) => {
    try {
      return map(each) ?? [];
    } catch (error) {
      rejected.push({ row: each.row, ...problemOf(error) });
      return [];
    }
  });
}
