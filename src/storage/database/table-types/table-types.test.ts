import { CamelCasePlugin } from 'kysely';
import { expect, test } from 'vitest';
import { databaseTestHost } from '../testing/open.ts';
import { generateTableTypes } from './table-types.ts';

test('types portable, nullable, generated and computed columns after the last migration', async () => {
  const migrations = [
    `CREATE TABLE notes (id {id}, at {timestamp} NOT NULL DEFAULT {now}, day {date}, done {boolean} NOT NULL,
      body {json} NOT NULL, file {bytes}, n BIGINT NOT NULL, old TEXT, "a b" VARCHAR(9), odd POINT,
      twice BIGINT GENERATED ALWAYS AS (n * 2) STORED)`,
    ['ALTER TABLE notes DROP COLUMN old', 'CREATE VIEW days AS SELECT day, count(*) AS n FROM notes'],
  ];
  expect((await generateTableTypes('notes', { migrations }, { host: databaseTestHost })).source).toContain(`
import type { DateColumn, Generated, GeneratedAlways, TimestampColumn } from 'holdfast';

export interface Tables {
  days: {
    day: DateColumn | null;
    n: unknown;
  };
  notes: {
    id: Generated<number>;
    at: Generated<TimestampColumn>;
    day: DateColumn | null;
    done: boolean;
    body: string | number | boolean | object;
    file: Uint8Array | null;
    n: number;
    "a b": string | null;
    odd: unknown;
    twice: GeneratedAlways<number | null>;
  };
}`);
});

test('uses the names that the plugins give', async () => {
  const migrations = ['CREATE TABLE line_items (unit_price INTEGER PRIMARY KEY)'];
  const { source } = await generateTableTypes(
    'shop',
    { migrations, plugins: [new CamelCasePlugin({ maintainNestedObjectKeys: true })] },
    { host: databaseTestHost },
  );
  expect(source).toContain('  lineItems: {\n    unitPrice: number;');
});

test('names the migration that SQLite cannot run', async () => {
  const types = generateTableTypes(
    'shop',
    { migrations: ["CREATE TYPE mood AS ENUM ('ok')"] },
    { host: databaseTestHost },
  );
  await expect(types).rejects.toThrow(/on SQLite: Migration 1 of shop/);
});

test('leaves out a column that no query could name, and does not type a list as one value', async () => {
  const migrations = ['CREATE TABLE people (line_1 TEXT, visits TIMESTAMPTZ[])'];
  const typesWith = (options) =>
    generateTableTypes(
      'crm',
      { migrations, plugins: [new CamelCasePlugin({ ...options, maintainNestedObjectKeys: true })] },
      { host: databaseTestHost },
    );

  const { source, warnings } = await typesWith({});
  expect(source).not.toContain('line1');
  expect(source).toContain('visits: unknown;');
  expect(warnings).toEqual([expect.stringContaining('people.line_1 is left out')]);
  expect((await typesWith({ underscoreBeforeDigits: true })).source).toContain('line1: string | null;');
});
