import { openDatabase } from 'holdfast/database';
import { expect, it, onTestFinished } from 'vitest';
import { steadyHost } from '../../../src/application/service/testing/index.ts';
import { limits } from './limits.ts';
import { migrations } from './schema.ts';
import { WebSocketTickets } from './tickets.ts';

it('a ticket is valid until its lifetime has passed', async () => {
  const host = steadyHost();
  const database = await openDatabase(
    { file: ':memory:' },
    { host, schema: { owner: 'chat', migrations } },
  );
  onTestFinished(() => database.destroy());
  let nowMs = 0;
  const tickets = new WebSocketTickets(database, { random: host.random, clock: { wallMs: () => nowMs } });
  const claims = { chatId: 1, userId: 7, session: 0 };
  const early = await tickets.issue(claims);
  const late = await tickets.issue(claims);

  nowMs = limits.ticketLifetimeMs - 1;
  expect(await tickets.redeem(early)).toEqual(claims);

  nowMs = limits.ticketLifetimeMs;
  expect(await tickets.redeem(late)).toBeUndefined();
});
