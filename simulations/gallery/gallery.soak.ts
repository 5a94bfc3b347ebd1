import { postgresUrl } from 'holdfast/database/testing/postgres';
import { expect, inject, it } from 'vitest';
import { gallery, simulateApp } from './gallery.ts';

const seeds = inject('isFull') ? 1_000 : 100;

it.each(gallery)(`the corrected $name passes ${seeds} seeds`, async ({ name, needsPostgres }) => {
  const postgres = needsPostgres && postgresUrl;
  expect(await simulateApp(name, { isFixed: true, seeds, postgres })).toMatchObject({
    seeds,
    warnings: [],
  });
});
