/**
 * Tables for a service, on SQLite by default and on PostgreSQL with `DATABASE_URL`.
 *
 * ```ts
 * const migrations: Migrations<{ notes: { id: Generated<number>; text: string } }> = [
 *   'CREATE TABLE notes (id {id}, text TEXT NOT NULL)',
 * ];
 * defineService({
 *   name: 'notes',
 *   database: { migrations },
 *   http(app, { database }) {
 *     app.get('/notes', () => database.replica().selectFrom('notes').selectAll().execute());
 *   },
 * });
 * ```
 */
export {
  type GeneratedAlways,
  type Insertable,
  type RawBuilder,
  type Selectable,
  sql,
} from 'kysely';
export { bookkeeping, PlatformStatement, type Queryable, withPlaceholdersOf } from './bookkeeping.ts';
export type { Database } from './database.ts';
export { drizzleDriver } from './drizzle.ts';
export type { EnqueueOptions, JobCallTransaction, JobTable, ScheduleOptions } from './enqueuer.ts';
export { isOutcomeUnknown } from './errors.ts';
export type {
  FoundJob,
  FoundSchedule,
  GroupScope,
  JobProgress,
  JobState,
  Page,
  PageOptions,
} from './job-reads.ts';
export { migrationsIn } from './migrations/folder.ts';
export type { AnyTables, Migration, Migrations } from './migrations/list.ts';
export { type DatabaseDefinition, type OpenOptions, openDatabase } from './open.ts';
export { type DatabasePlace, databasePlace } from './place.ts';
export { ProcessConnections } from './process-connections.ts';
export { keepForRescue } from './sqlite/rescue.ts';
export type { StatementTimes } from './statement-times.ts';
export type { DateColumn, Generated, TimestampColumn } from './table-types/column-types.ts';
export type { DatabaseStatus, QueryEnded } from './telemetry.ts';
export type { Outbox, Transaction } from './transaction.ts';
