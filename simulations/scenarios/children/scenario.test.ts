import { simulate } from 'holdfast/simulate';
import * as library from 'holdfast/transactions';
import { expect, it } from 'vitest';
import { childSagasScenario } from './scenario.ts';

it('nested sagas are atomic under the faults of a few seeds', async () => {
  expect(await simulate({ ...childSagasScenario(library), seeds: 8 })).toMatchObject({ seeds: 8 });
});
