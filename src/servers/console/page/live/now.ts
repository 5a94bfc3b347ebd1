import type { Tables } from '../../wire.ts';
import { cell } from './cell.ts';

export interface Now {
  readonly atMs: number;
  readonly tables: Tables;
}

/** The live snapshot. Undefined until the first event arrives. */
export const now = cell<Now | undefined>(undefined);
