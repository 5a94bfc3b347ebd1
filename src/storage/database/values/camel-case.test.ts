import { CamelCasePlugin } from 'kysely';
import { expect, it } from 'vitest';
import { openTestDatabaseWithMigrations } from '../testing/open.ts';

const open = (plugins) =>
  openTestDatabaseWithMigrations({ file: ':memory:' }, ['CREATE TABLE pages (all_titles {json})'], {
    plugins,
  });

it('refuses a CamelCasePlugin that does not say what becomes of the keys in JSON', async () => {
  const plugin = new CamelCasePlugin({ underscoreBeforeDigits: true });
  const db = await open([]);

  await expect(open([plugin])).rejects.toThrow('maintainNestedObjectKeys: true');
  expect(() => db.withPlugin(plugin)).toThrow('maintainNestedObjectKeys: true');
});

it.each([
  [true, { en_us: 'Color' }],
  [false, { enUs: 'Color' }],
])('with maintainNestedObjectKeys: %s, JSON is read as %j', async (maintainNestedObjectKeys, allTitles) => {
  const db = await open([new CamelCasePlugin({ maintainNestedObjectKeys })]);
  await db
    .insertInto('pages')
    .values({ allTitles: { en_us: 'Color' } })
    .execute();

  expect(await db.selectFrom('pages').selectAll().execute()).toEqual([{ allTitles }]);
});
