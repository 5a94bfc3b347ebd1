import { expect, it } from 'vitest';
import { readAuthenEnvironment } from './environment.ts';

it('reads the duration of the slow route', () => {
  expect([readAuthenEnvironment({}), readAuthenEnvironment({ SLEEP_DURATION_S: '1.5' })]).toMatchObject([
    { sleepS: 20 },
    { sleepS: 1.5 },
  ]);
  expect(() => readAuthenEnvironment({ SLEEP_DURATION_S: '-1' })).toThrow(
    /^SLEEP_DURATION_S must be .* 0 to 3600, not "-1"/,
  );
});
