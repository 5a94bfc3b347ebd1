import { expect, it } from 'vitest';
import { postgresUrl } from '../../src/storage/database/testing/postgres/index.ts';
import releasedIds from './finding-ids-0.4.0.json' with { type: 'json' };
import fullIds from './finding-ids-0.6.0.json' with { type: 'json' };
import { buggyExampleApps, fuzzBuggyExampleApp, simulateBuggyExampleApp } from './gallery.ts';

it.each(buggyExampleApps)(
  'finds the bug of $name, and passes that seed once it is fixed',
  async ({ name, failure, needsPostgres }) => {
    const postgres = needsPostgres && postgresUrl;
    const found = await simulateBuggyExampleApp(name, { isFixed: false, seeds: 200, postgres }).catch(
      (error) => error,
    );
    expect(found.cause?.message).toContain(failure);
    await simulateBuggyExampleApp(name, { isFixed: true, seed: found.seed, seeds: 1, postgres });
  },
);

it.each(buggyExampleApps)(
  'finds the bug of $name without its scenario, by the ids that 0.4.0 and 0.6.0 gave it',
  async ({ name, check, needsPostgres }) => {
    const postgres = needsPostgres && postgresUrl;
    const { exploration } = await fuzzBuggyExampleApp(name, {
      isFixed: false,
      postgres,
      replay: releasedIds[name][0],
    }).catch((error) => error);
    expect(exploration.findings).toContainEqual(expect.objectContaining({ check, severity: 'failure' }));

    const [{ shortId, differsIn }] = exploration.findings;
    expect(fullIds[name]).toContain(`${shortId}:${differsIn.join('+')}`);
  },
);
