import { postgresUrl } from 'holdfast/database/testing/postgres';
import { expect, it } from 'vitest';
import { gallery, simulateApp } from './gallery.ts';

it.each(gallery)('the corrected $name passes 1,000 seeds', async ({ name, needsPostgres }) => {
  const postgres = needsPostgres && postgresUrl;
  expect(await simulateApp(name, { isFixed: true, seeds: 1_000, postgres })).toMatchObject({
    seeds: 1_000,
    warnings: [],
  });
});
