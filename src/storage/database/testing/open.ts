import { onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import {
  type Database,
  type DatabasePlace,
  type Generated,
  type Migrations,
  openDatabase,
} from '../index.ts';
import type { OpenOptions } from '../open.ts';

export const host = nodeHost({ faultsAllowed: false });

export interface Tables {
  notes: { id: Generated<number>; text: string; count: Generated<number> };
}

export const migrations: Migrations<Tables> = [
  'CREATE TABLE notes (id {id}, text TEXT NOT NULL UNIQUE, count BIGINT NOT NULL DEFAULT 0)',
];

/** Opens a database with a table of notes, and closes it when the test ends. */
export async function openNotes(
  place: DatabasePlace,
  options: Partial<OpenOptions<Tables>> = {},
): Promise<Database<Tables>> {
  const database = await openDatabase(place, { host, schema: { owner: 'test', migrations }, ...options });
  onTestFinished(() => database.destroy());
  return database;
}

/** Removes a test's resource when the test ends. */
export async function removing<T extends { remove(): Promise<void> }>(made: Promise<T>): Promise<T> {
  const resource = await made;
  onTestFinished(() => resource.remove());
  return resource;
}

type Writer = Pick<Database<Tables>, 'insertInto'>;

export const add = (db: Writer, text: string): Promise<unknown> =>
  db.insertInto('notes').values({ text }).execute();

export async function textsIn(db: Pick<Database<Tables>, 'selectFrom'>): Promise<string[]> {
  return (await db.selectFrom('notes').select('text').orderBy('id').execute()).map(({ text }) => text);
}
