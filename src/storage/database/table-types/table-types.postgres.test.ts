import { expect, test } from 'vitest';
import {
  databaseTestHost,
  openTestDatabaseWithMigrations,
  removeAfterTest,
  selectRows,
} from '../testing/open.ts';
import { askPostgres, newPostgres } from '../testing/postgres/index.ts';
import { generateTableTypes } from './table-types.ts';

const migrations = [
  "CREATE TYPE mood AS ENUM ('calm', 'busy')",
  `CREATE TABLE notes (id {id}, n INTEGER NOT NULL, mood mood NOT NULL DEFAULT 'calm', moods mood[],
    body {json}, raw JSONB, tags TEXT[] NOT NULL, visits TIMESTAMPTZ[], big BIGINT[], price NUMERIC,
    words TSVECTOR GENERATED ALWAYS AS (to_tsvector('simple', 'a')) STORED)`,
  ['CREATE INDEX ON notes USING GIN (tags)', 'ALTER TABLE notes ALTER COLUMN n TYPE TEXT'],
  ['CREATE SCHEMA audit', 'CREATE TABLE audit.log (at TIMESTAMP NOT NULL)'],
];

test('reads types from PostgreSQL where SQLite cannot run the migrations, and touches no data', async () => {
  const { place } = await removeAfterTest(newPostgres());
  const fallback = `${place.url}?dbname=${place.url.split('/').at(-1)}`;
  await expect(generateTableTypes('notes', { migrations }, { host: databaseTestHost })).rejects.toThrow(
    'add --postgres <url>',
  );

  expect(
    (await generateTableTypes('notes', { migrations }, { host: databaseTestHost, fallback })).source,
  ).toContain(`
  "audit.log": {
    at: TimestampColumn;
  };
  notes: {
    id: Generated<number>;
    n: string;
    mood: Generated<"calm" | "busy">;
    moods: string | null;
    body: string | number | boolean | object | null;
    raw: unknown;
    tags: string[];
    visits: Date[] | null;
    big: string[] | null;
    price: string | null;
    words: GeneratedAlways<string | null>;
  };
}`);
  expect(await askPostgres("SELECT FROM pg_tables WHERE schemaname = 'public'", place.url)).toEqual([]);

  const db = await openTestDatabaseWithMigrations(place, migrations);
  const insert = `INSERT INTO notes (n, moods, tags, visits, big, price)
    VALUES ('1', '{calm}', '{a}', '{2020-01-01Z}', '{1}', 1.5) RETURNING moods, tags, visits, big, price`;
  expect(await selectRows(db, insert)).toEqual([
    { moods: '{calm}', tags: ['a'], visits: [new Date('2020-01-01')], big: ['1'], price: '1.5' },
  ]);
});
