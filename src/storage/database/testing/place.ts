import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { DatabasePlace } from '../place.ts';

/** An empty database that belongs to one test. */
export interface TestPlace {
  readonly place: DatabasePlace;
  /** The environment variables that make a service use this database. */
  readonly env: Readonly<Record<string, string>>;
  remove(): Promise<void>;
}

export async function newSqlite(): Promise<TestPlace> {
  const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-sqlite-'));
  const file = path.join(folder, 'test.sqlite');
  return {
    place: { file },
    env: { DATABASE_FILE: file },
    remove: () => rm(folder, { recursive: true, force: true }),
  };
}
