import { expect, it } from 'vitest';
import { stripSqlLiteralsAndComments } from './sql-text.ts';

it.each(["'", "E'\\'"])(
  'outlines a statement with a string of many megabytes that starts with %s',
  (start) => {
    expect(stripSqlLiteralsAndComments(`SELECT ${start}${'x'.repeat(9e6)}' AS a`)).toBe("select '' as a");
  },
);

it.each([
  ['DROP TABLE"users"', 'drop table users'],
  ['UPDATE"a"SET"b"=\'x\'WHERE"a"."c"', "update a set b='' where a.c"],
  ['-- first\nCREATE INDEX CONCURRENTLY"i"ON t (a)', 'create index concurrently i on t (a)'],
])('outlines %j as %j', (sql, outline) => {
  expect(stripSqlLiteralsAndComments(sql)).toBe(outline);
});
