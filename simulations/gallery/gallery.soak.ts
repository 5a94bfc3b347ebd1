import { expect, inject, it } from 'vitest';
import { postgresUrl } from '../../src/storage/database/testing/postgres/index.ts';
import releasedIds from './finding-ids-0.4.0.json' with { type: 'json' };
import fullIds from './finding-ids-0.6.0.json' with { type: 'json' };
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
      expect(exploration.findings.filter(({ doubt }) => doubt === undefined)).toEqual([]);
      expect(exploration.unreached).toEqual([]);
    }
  },
);

it.each(buggyExampleApps)('passes $name with the accept list of 0.4.0', async ({ name, needsPostgres }) => {
  const accept = Object.fromEntries(releasedIds[name].map((id) => [id, 'It is known.']));
  const { exploration } = await fuzzBuggyExampleApp(name, {
    isFixed: false,
    accept,
    postgres: needsPostgres && postgresUrl,
  });
  expect(new Set(exploration.findings.flatMap(({ acceptedBy = [] }) => acceptedBy))).toEqual(
    new Set(releasedIds[name]),
  );
});

it.each(buggyExampleApps)('fails $name with exactly the ids of 0.6.0', async ({ name, needsPostgres }) => {
  const postgres = needsPostgres && postgresUrl;
  const { exploration } = await fuzzBuggyExampleApp(name, { isFixed: false, postgres }).catch(
    (error) => error,
  );
  const failures = exploration.findings.filter(({ severity }) => severity === 'failure');
  expect(new Set(failures.map(({ id }) => id))).toEqual(new Set(fullIds[name]));
});
