import type { Database, Transaction } from 'holdfast';
import { SqliteAdapter } from 'kysely';
import type { BookingTables } from './schema.ts';

export type BookingTransaction = Transaction<BookingTables>;

export type BookingDatabaseReader = Pick<Database<BookingTables>, 'selectFrom'>;

export type BookingDatabase = Database<BookingTables>;

export const isSqlite = (tx: BookingTransaction): boolean =>
  tx.getExecutor().adapter instanceof SqliteAdapter;
