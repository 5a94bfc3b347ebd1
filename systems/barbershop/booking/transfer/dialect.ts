import { SqliteAdapter } from 'kysely';
import type { BookingTransaction } from '../appointments.ts';

export const isSqlite = (tx: BookingTransaction): boolean =>
  tx.getExecutor().adapter instanceof SqliteAdapter;
