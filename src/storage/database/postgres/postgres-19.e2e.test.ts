// PGlite is PostgreSQL 19, whose planner skips a call in a condition if it can foresee the result.
import { PGlite } from '@electric-sql/pglite';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { restorePoolerSettingsSql } from './pooler-settings.ts';
import { ServiceSessionSettings } from './scope.ts';
import {
  applyPlatformSettingsSql,
  initialPostgresSettingsSql,
  restoreHandlerSettingsSql,
} from './settings.ts';

const postgres = new PGlite();
// Unlike a server's, PGlite's session begins without a user.
beforeAll(() => postgres.exec('CREATE ROLE tenant; SET SESSION AUTHORIZATION postgres'));
afterAll(() => postgres.close());

const selected = async (expression) =>
  (await postgres.query(`SELECT ${expression} AS value`)).rows[0].value;
const settings = () => selected("ARRAY[current_setting('role'), current_setting('search_path')]");

async function begin() {
  await postgres.exec('BEGIN');
  onTestFinished(() => postgres.exec('ROLLBACK'));
}

it('runs on PostgreSQL 19', async () => {
  expect(await selected("current_setting('server_version_num')")).toMatch(/^19/);
});

it("applies the platform's settings, and then restores the handler's", async () => {
  const initial = await selected(initialPostgresSettingsSql);
  await begin();
  await postgres.exec('SET LOCAL ROLE tenant; SET LOCAL search_path = acme');

  await postgres.exec(applyPlatformSettingsSql(initial, new Map([['search_path', 'orders']])));
  expect(await settings()).toEqual(['none', 'orders']);

  await postgres.exec(restoreHandlerSettingsSql);
  expect(await settings()).toEqual(['tenant', 'acme']);
});

it('restores what a pooler has set for its client', async () => {
  await begin();
  const pooled = Object.entries({ search_path: 'acme', role: 'tenant' });

  await postgres.exec(restorePoolerSettingsSql(pooled));
  expect(await settings()).toEqual(['tenant', 'acme']);
});

it("applies a service's schema to a single statement", async () => {
  await begin();

  for (const command of new ServiceSessionSettings({ urlSchema: 'orders' }).inStatement)
    await postgres.exec(command);
  expect(await settings()).toEqual(['none', '"orders"']);
});
