import { readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import type { TestPlace } from '../place.ts';
import { askPostgres } from './local.ts';

/** @internal Fills an empty database from `<stem>.sqlite.sql` or `<stem>.postgres.sql`. */
export async function restoreDump({ place }: TestPlace, stem: URL): Promise<void> {
  const read = (system: string): string => readFileSync(new URL(`${stem}.${system}.sql`), 'utf8');

  if ('file' in place) {
    const database = new DatabaseSync(place.file);
    database.exec(read('sqlite'));
    database.close();
  } else {
    await askPostgres(read('postgres'), place.url);
  }
}
