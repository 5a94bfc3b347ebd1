import { expect, it, onTestFinished } from 'vitest';
import { manualClock, steadyHost } from '../../../foundation/host/testing/index.ts';
import { ignore } from '../../../foundation/std/index.ts';
import { openDatabase } from '../../../storage/database/index.ts';
import { limits } from '../limits.ts';
import { participantMigrations } from '../schema.ts';
import { participantStepRequest } from '../testing/acceptance.ts';
import { ParticipantLocks } from './locks.ts';
import { TransactionParticipant } from './participant.ts';

const prepare = participantStepRequest('prepare');
const decisions = (json) => ({ status: 200, json: () => json });

it.each([
  ['stays locked if its coordinator is down', { status: 503, text: () => '' }, [], true],
  ['stays locked if its coordinator has not decided', decisions({ [prepare.id]: 'undecided' }), [], true],
  ['commits if its coordinator has decided so', decisions({ [prepare.id]: 'commit' }), ['commit'], false],
  ['aborts if its coordinator has no record of it', decisions({}), ['abort'], false],
])('a prepared step %s', async (_, response, expected, isLocked) => {
  const database = await openDatabase({ file: ':memory:' }, { host: steadyHost() });
  onTestFinished(() => database.destroy());
  await database.migrate('bank/participant', participantMigrations('bank'));

  const handled = [];
  const action = {
    keys: () => ['k'],
    commit: () => void handled.push('commit'),
    abort: () => void handled.push('abort'),
  };
  const clock = manualClock();
  const context = { database, host: { clock }, env: {}, calls: { request: async () => response } };
  const locks = new ParticipantLocks(database, clock, 'bank_locks');
  const participant = new TransactionParticipant(context, new Map([['x', action]]), locks, 'bank_steps');
  await participant.handle(prepare);

  await clock.advance(limits.inquiryMs);
  await participant.inquire(ignore).catch(ignore);

  expect({ handled, isLocked: (await locks.list()).length > 0 }).toEqual({ handled: expected, isLocked });
});
