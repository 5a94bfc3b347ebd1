import { expect, inject, it } from 'vitest';
import { simulate } from '../../../operations/scenario/index.ts';
import {
  boards,
  bookings,
  credits,
  gifts,
  greetings,
  parcels,
  prices,
  seats,
  switches,
  tickets,
} from '../testing/fixtures/applications.ts';
import { folders, links, plans, rewards, tokenProvider } from '../testing/fixtures/deep-states.ts';
import {
  holds,
  invitations,
  meters,
  notes,
  payouts,
  providers,
  statuses,
} from '../testing/fixtures/effects.ts';

const applications = Object.entries({
  boards,
  bookings,
  credits,
  folders,
  gifts,
  holds,
  invitations,
  meters,
  notes,
  parcels,
  payouts,
  plans,
  prices,
  rewards,
  seats,
  statuses,
  switches,
  tickets,
});

it.each(applications)('finds nothing in the corrected %s', async (_, application) => {
  for (let seed = 1; seed <= (inject('isFull') ? 10 : 1); seed++) {
    const { exploration } = await simulate({
      services: [application(true)],
      externals: providers,
      seed,
      seeds: 0,
    });
    expect(exploration).toMatchObject({ findings: [], unreached: [] });
  }
});

it('accepts that a crash loses a token that a provider has just exchanged', async () => {
  const { exploration } = await simulate({ services: [links(true)], ...tokenProvider(), seeds: 0 });
  expect(exploration.findings.filter(({ severity }) => severity === 'failure')).toEqual([]);
});

it('finds nothing in a cache with a whole key, which every write invalidates', async () => {
  const { exploration } = await simulate({ services: [greetings()], instances: 1, seeds: 0 });
  expect(exploration).toMatchObject({ findings: [], unreached: [] });
});
