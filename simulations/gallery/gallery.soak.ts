import { postgresUrl } from 'holdfast/database/testing/postgres';
import { expect, inject, it } from 'vitest';
import { buggyExampleApps, fuzzBuggyExampleApp, simulateBuggyExampleApp } from './gallery.ts';

const seeds = inject('isFull') ? 1_000 : 100;

it.each(buggyExampleApps)(`the corrected $name passes ${seeds} seeds`, async ({ name, needsPostgres }) => {
  const postgres = needsPostgres && postgresUrl;
  expect(await simulateBuggyExampleApp(name, { isFixed: true, seeds, postgres })).toMatchObject({
    seeds,
    warnings: [],
  });
});

it.each(buggyExampleApps)(
  'exploration finds nothing in the corrected $name',
  async ({ name, needsPostgres }) => {
    const postgres = needsPostgres && postgresUrl;
    for (let seed = 1; seed <= (inject('isFull') ? 10 : 1); seed++) {
      const { exploration } = await fuzzBuggyExampleApp(name, { isFixed: true, seed, postgres });
      expect(exploration).toMatchObject({ findings: [], unreached: [] });
    }
  },
);
