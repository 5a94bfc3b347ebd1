import { simulate } from 'holdfast/simulate';
import { beforeAll, expect, it } from 'vitest';
import { installThirdPartyLibraries, walletSimulationOptions } from './matrix.ts';

beforeAll(() => installThirdPartyLibraries('some'), 300_000);

it.each(['fastify-postgres.mjs', 'nest-typeorm.mjs'])(
  'finds the bug of %s, and passes that seed once it is corrected',
  async (main) => {
    const options = walletSimulationOptions(main, 'bug');
    const { seed, message } = await simulate(options).catch((error) => error);
    expect(message).toContain('Money was');
    await simulate({ ...options, env: {}, seed });
  },
);
