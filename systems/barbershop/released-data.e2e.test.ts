import { it } from 'vitest';
import { expectReleasedDataToCarryOn } from './testing/released-data.ts';

it('carries on the appointments, sagas, reminder and warehouse of 0.4.0 on SQLite', async () => {
  await expectReleasedDataToCarryOn('sqlite');
}, 120_000);
