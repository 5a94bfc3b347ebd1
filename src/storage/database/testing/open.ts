import { onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import {
  type AnyTables,
  type Database,
  type DatabasePlace,
  type Generated,
  type Migrations,
  openDatabase,
  sql,
} from '../index.ts';
import type { OpenOptions } from '../open.ts';

export const databaseTestHost = nodeHost({ faultsAllowed: false });

export interface NotesTestTables {
  notes: { id: Generated<number>; text: string; count: Generated<number> };
}

export const notesTestMigrations: Migrations<NotesTestTables> = [
  'CREATE TABLE notes (id {id}, text TEXT NOT NULL UNIQUE, count BIGINT NOT NULL DEFAULT 0)',
];

/** Opens a database with a table of notes, and closes it when the test ends. */
export async function openNotesTestDatabase(
  place: DatabasePlace,
  options: Partial<OpenOptions<NotesTestTables>> = {},
): Promise<Database<NotesTestTables>> {
  const database = await openDatabase(place, {
    host: databaseTestHost,
    schema: { owner: 'test', migrations: notesTestMigrations },
    ...options,
  });
  onTestFinished(() => database.destroy());
  return database;
}

/** Longer than a test may run, so that the warnings which it compares do not depend on the machine's load. */
const slowQueryMs = 3_600_000;

/** Opens a database with these migrations, and collects its warnings. */
export async function openTestDatabaseWithMigrations(
  place: DatabasePlace,
  list: Migrations,
  options: Partial<OpenOptions<AnyTables>> = {},
): Promise<Database<AnyTables> & { readonly warnings: readonly string[] }> {
  const warnings: string[] = [];
  const log = { info() {}, warn: (text: string) => warnings.push(text) } as unknown as Logger;
  const schema = { owner: 'test', migrations: list };
  const database = await openDatabase(place, {
    host: databaseTestHost,
    log,
    schema,
    slowQueryMs,
    ...options,
  });
  onTestFinished(() => database.destroy());
  return Object.assign(database, { warnings });
}

export const selectRows = async (db: Database<AnyTables>, text: string): Promise<readonly unknown[]> =>
  (await sql.raw(text).execute(db)).rows;

/** Removes a test's resource when the test ends. */
export async function removeAfterTest<T extends { remove(): Promise<void> }>(made: Promise<T>): Promise<T> {
  const resource = await made;
  onTestFinished(() => resource.remove());
  return resource;
}

type Writer = Pick<Database<NotesTestTables>, 'insertInto'>;

export const insertTestNote = (db: Writer, text: string): Promise<unknown> =>
  db.insertInto('notes').values({ text }).execute();

export async function selectTestNoteTexts(
  db: Pick<Database<NotesTestTables>, 'selectFrom'>,
): Promise<string[]> {
  return (await db.selectFrom('notes').select('text').orderBy('id').execute()).map(({ text }) => text);
}
