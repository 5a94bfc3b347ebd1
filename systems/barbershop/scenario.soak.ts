import { postgresUrl } from 'holdfast/database/testing/postgres';
import { simulate } from 'holdfast/simulate';
import { expect, inject, it } from 'vitest';
import scenario, { ScenarioClient } from './scenario.ts';

const isFull = inject('isFull');

const options = {
  ...scenario,
  config: new URL('../../holdfast.config.ts', import.meta.url),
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
  });
  expect(exploration.reached).toEqual(
    expect.arrayContaining(['authen.changePassword', 'booking.setHours']),
  );
}, 1_200_000);

it.each(engines)('finds the deliberate bugs on $engine', async ({ postgres }) => {
  const broken = (bug) =>
    simulate({
      ...options,
      postgres,
      env: { ...scenario.env, HOLDFAST_FAULTS: 'on', HOLDFAST_BREAK: bug },
    });
  await expect(broken('overlap')).rejects.toThrow('A chair is booked twice');
  await expect(broken('lost-booking')).rejects.toThrow('Rescheduling lost a booking');
  await expect(broken('double-message')).rejects.toThrow('A message arrived twice');
  await expect(broken('early-commit')).rejects.toThrow('A deletion is not all or nothing');
});
