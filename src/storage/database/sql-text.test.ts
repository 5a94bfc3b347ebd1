import { expect, it } from 'vitest';
import { stripSqlLiteralsAndComments } from './sql-text.ts';

it.each(["'", "E'\\'"])(
  'outlines a statement with a string of many megabytes that starts with %s',
  (start) => {
    expect(stripSqlLiteralsAndComments(`SELECT ${start}${'x'.repeat(9e6)}' AS a`)).toBe("select '' as a");
  },
);
