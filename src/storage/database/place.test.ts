import { expect, it } from 'vitest';
import { classifyStatement } from './operation.ts';
import { databasePlace, splitMultiHostPostgresUrl } from './place.ts';

it.each([
  [{}, '.holdfast/data/notes/notes.sqlite'],
  [{ DATABASE_URL: ' ', DATA_DIR: '/d' }, '/d/notes.sqlite'],
  [{ HOLDFAST_DATA: '/d/notes-1', HOLDFAST_SERVICE_DATA: '/d/notes' }, '/d/notes/notes.sqlite'],
  [{ HOLDFAST_SERVICE_DATA: '/d', DATABASE_FILE: '/x' }, '/x'],
  [{ HOLDFAST_DATA: ':memory:', DATABASE_FILE: '/x' }, ':memory:'],
])('the location %j puts the SQLite file at %s', (variables, file) => {
  expect(databasePlace('notes', variables)).toEqual({ file });
});

it('a URL with several hosts is split', () => {
  expect(splitMultiHostPostgresUrl('postgresql://u:p,@w@a:1,b,[::1]:3/db?sslmode=require')).toEqual([
    { name: 'a:1', url: 'postgresql://u:p,@w@a:1/db?sslmode=require' },
    { name: 'b:5432', url: 'postgresql://u:p,@w@b/db?sslmode=require' },
    { name: '[::1]:3', url: 'postgresql://u:p,@w@[::1]:3/db?sslmode=require' },
  ]);
  expect(splitMultiHostPostgresUrl('postgres:///db?host=/run/postgresql')[0]?.name).toBe(
    '/run/postgresql:5432',
  );
});

it.each([
  'mysql://u:hidden@a/x',
  'postgres://u:hidden@a,/x',
  'postgres://a:port/x',
  'postgres:///x?host=a,b',
])('the URL %s is refused without being shown in the error', (url) => {
  expect(() => databasePlace('notes', { DATABASE_URL: url })).toThrow(/^DATABASE_URL must be(?!.*hidden)/);
});

it.each([
  ['(select 1) union (select 2)', 'read'],
  ['-- why\n/* how */ UPDATE a SET b = 1', 'write'],
  ['with a as (select "update" from b) select * from a', 'read'],
  ['with a as (delete from b returning *) select * from a', 'write'],
  ['vacuum', 'other'],
])('the statement %j is classified as %s', (sql, kind) => {
  expect(classifyStatement(sql).kind).toBe(kind);
});
