import type { Database, Transaction } from 'holdfast';
import type { BookingTables } from './schema.ts';

export type BookingTransaction = Transaction<BookingTables>;

export type BookingDatabaseReader = Pick<Database<BookingTables>, 'selectFrom'>;

export type BookingDatabase = Database<BookingTables>;
