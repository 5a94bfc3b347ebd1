import { simulate } from 'holdfast/simulate';
import { describe, expect, inject, it } from 'vitest';
import { postgresUrl } from '../../../src/storage/database/testing/postgres/index.ts';
import scenario, { ScenarioClient } from '../scenario.ts';

const isFull = inject('isFull');

const options = {
  ...scenario,
  config: new URL('../../../holdfast.config.ts', import.meta.url),
  systems: ['barbershop'],
};
const engines = [
  { engine: 'SQLite', postgres: undefined, seeds: isFull ? 1_000 : 12 },
  { engine: 'PostgreSQL', postgres: postgresUrl, seeds: isFull ? 1_000 : 5 },
];

it.each(engines)(
  'passes $seeds seeds on $engine',
  async ({ postgres, seeds }) => {
    expect(await simulate({ ...options, postgres, seeds })).toMatchObject({ warnings: [] });
  },
  7_200_000,
);

/** Generated sign-ups choose their user type at random, so a walk may have no barber among its users. */
async function signInBarber({ address }) {
  const { token } = await new ScenarioClient(address('gateway')).join('employee');
  return { callers: [{ token }] };
}

it('has no failure that exploration finds with generated calls', async () => {
  const { exploration } = await simulate({
    ...options,
    setup: signInBarber,
    workload: undefined,
    invariant: undefined,
    seeds: 0,
    budgetMs: isFull ? undefined : 600_000,
  });
  expect(exploration.reached).toEqual(
    expect.arrayContaining(['authen.changePassword', 'booking.setHours']),
  );
}, 7_200_000);

describe.each(engines)('on $engine', ({ postgres }) => {
  it.each([
    ['overlap', 'A chair is booked twice'],
    ['lost-booking', 'Rescheduling lost a booking'],
    ['double-message', 'A message arrived twice'],
    ['early-commit', 'A deletion is not all or nothing'],
  ])('finds the deliberate bug %s', async (bug, message) => {
    const env = { ...scenario.env, HOLDFAST_FAULTS: 'on', HOLDFAST_BREAK: bug };
    await expect(simulate({ ...options, postgres, env })).rejects.toThrow(message);
  });
});
