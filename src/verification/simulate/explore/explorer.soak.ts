import { expect, inject, it } from 'vitest';
import { simulate } from '../../../operations/scenario/index.ts';
import { boards, bookings, parcels, prices, seats, tickets } from '../testing/fixtures/applications.ts';

const applications = Object.entries({ boards, bookings, parcels, prices, seats, tickets });

it.each(applications)('finds nothing in the corrected %s', async (_, application) => {
  for (let seed = 1; seed <= (inject('isFull') ? 10 : 1); seed++) {
    const { exploration } = await simulate({ services: [application(true)], seed, seeds: 0 });
    expect(exploration).toMatchObject({ findings: [], unreached: [] });
  }
});
