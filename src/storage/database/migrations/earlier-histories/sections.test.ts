import { expect, test } from 'vitest';
import { migrationStatementsOf } from '../script.ts';
import { upSectionsOf } from './sections.ts';

const create = 'CREATE TABLE t (a int);';
const drop = 'DROP TABLE t;';
const other = 'CREATE TABLE u (a int);';
const toCents = 'UPDATE t SET a = a * 100;';
const toDollars = 'UPDATE t SET a = a / 100;';

function read(lines, isWhole) {
  const { script, refusal } = upSectionsOf(lines.join('\n'), isWhole);
  return refusal === undefined ? migrationStatementsOf(script) : 'refused';
}

test.each([
  [toCents, '-- Down migration: back to dollars', toDollars],
  [toCents, '-- down migration for the prices', toDollars],
  ['DELETE FROM t;', '-- Down migration (restore)', 'INSERT INTO t VALUES (1);'],
  ['ALTER TABLE t DROP a;', '-- Down migration - restore', 'ALTER TABLE t ADD a int;'],
  [drop, '-- Down migration: restore', create],
  ['DROP TYPE mood CASCADE;', '-- Down migration: restore', 'ALTER TABLE t ADD b text;'],
  ['-- +goose Up', toCents, '-- Down Migration', toDollars],
  ['-- Down migration for the users', drop],
  [toCents, '-- Rollback', toDollars],
  ['-- -- +goose Up', create, '-- -- +goose Down', drop],
  ['-- +goose Up', toCents, '-- -- +goose Down', toDollars],
  ['-- +goose Up', create, '-- +goose Down is below', toCents, '-- +goose Down', drop],
  ['-- Up (positive) votes', toCents, '-- Down (negative) votes', toDollars],
  ['-- Up (1)', create, '-- Down (1)', drop, '-- Up (2)', toCents],
  ['-- up', create, '-- down', other],
  ...['-- migrate: down', '-- migrate down', '-- +micrate Down', '-- @down', '/* Down */'].map((marker) => [
    toCents,
    marker,
    toDollars,
  ]),
])('refuses statements that could undo, below a comment like a down marker: %j %j %j', (...lines) => {
  expect(read(lines)).toBe('refused');
});

test.each([
  [create, '-- Down migration: remove it', drop],
  ['-- Up (apply)', create, '-- Down (revert)', drop],
  ['-- migrate:up', toCents, '-- migrate:down back to dollars', toDollars],
  ['-- +goose Up', create, '-- Down Migration', drop],
  ['-- Down Migration', drop, '-- Up Migration: create t', create],
  ['-- migrate:up', create, '-- migrate:down', '-- -- migrate:up', drop],
])('leaves out a down section that the rest of the file confirms: %j %j %j', (...lines) => {
  expect(read(lines)).toEqual([expect.stringMatching(/^CREATE|\* 100/)]);
});

test.each([
  '-- -- migrate:down',
  '--- +goose Down is below',
  '-- migrate:down is not supported by Prisma',
  '-- +goose Down was removed when we left goose',
  '-- Down migration is not needed',
  '-- Down (negative) votes',
])('runs statements that only create other things, below %j', (comment) => {
  const below = [other, 'CREATE INDEX i ON t (a);', 'ALTER TABLE t ADD b int;'];
  expect(read([create, comment, ...below], true)).toHaveLength(4);
  expect(read(['-- Up (positive) votes', create, comment, ...below])).toHaveLength(4);
  expect(read(['-- migrate:up', create, comment, ...below, '-- migrate:down', drop])).toHaveLength(4);
});

test('runs a file whose tool knows no sections, if only its header speaks of a down migration', () => {
  expect(read(['-- Down migration is not provided.', drop], true)).toEqual(['DROP TABLE t']);
});

test.each([
  [create, '-- zurück', drop],
  [create, '/* teardown */', 'DROP TABLE IF EXISTS "public"."t" CASCADE;'],
  [`${create} INSERT INTO t VALUES (1); -- +goose Down`, drop],
  [create, other, 'CREATE INDEX i ON t (a);', '-- backwards', 'DROP TABLE u, t;'],
  [create, 'INSERT INTO t SELECT a FROM old;', '-- backwards', drop],
  ['ALTER TABLE t ADD b int;', 'UPDATE t SET b = 0;', '-- backwards', 'ALTER TABLE t DROP COLUMN b;'],
  ['CREATE UNIQUE INDEX i ON t (a);', '-- backwards', 'DROP INDEX i;'],
])('refuses a file that drops what it creates, whatever the comment says: %j %j %j', (...lines) => {
  expect(read(lines)).toBe('refused');
  expect(read([...lines, '-- migrate:down'])).not.toBe('refused');
});

test.each([
  ['a scratch table', create, 'UPDATE u SET a = (SELECT max(a) FROM t);', drop],
  ['a scratch table in a body', create, 'DO $$ BEGIN PERFORM fill(); END $$;', drop],
  ['a temporary table', 'CREATE TEMP TABLE t (a int);', '', drop],
  ['a scratch column', 'ALTER TABLE t ADD b int;', 'UPDATE t SET a = b;', 'ALTER TABLE t DROP b;'],
  ['a scratch index', 'CREATE INDEX i ON t (a);', toCents, 'DROP INDEX i;'],
  ['an assertion', 'CREATE TABLE t (a CHECK (a = 0));', 'INSERT INTO t SELECT count(*) FROM u;', drop],
  ['a rebuild', other, 'INSERT INTO u SELECT * FROM t;', `${drop} ALTER TABLE u RENAME TO t;`],
  ['a renamed table', create, 'ALTER TABLE t RENAME TO u;', 'DROP TABLE IF EXISTS t;'],
  ['a replaced table', drop, '', create],
  ['a squashed history', create, other, drop],
  ['a moved table', 'CREATE TABLE archive.t (a int);', '', drop],
  [
    'a moved trigger',
    'CREATE TRIGGER g AFTER INSERT ON u EXECUTE FUNCTION f();',
    '',
    'DROP TRIGGER g ON t;',
  ],
  [
    'an overloaded function',
    "CREATE FUNCTION f(a int) RETURNS int AS 'SELECT 1';",
    '',
    'DROP FUNCTION f();',
  ],
])('runs %s', (_, first, second, last) => {
  const lines = [first, '-- Step 2', second, '-- Clean up', last];
  expect(read(lines)).toEqual(migrationStatementsOf(lines.join('\n')));
});
