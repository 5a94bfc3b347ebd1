import { once } from 'node:events';
import { expect, it } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { startBackgroundWorkService } from './testing/kinds.ts';

it('a stop aborts jobs, consumers and steps, and the next instance runs them again', async () => {
  const place = await newSqlite();
  const options = { attemptsMax: 1 };
  const states = {};
  const all = (state) => ({ job: state, consumer: state, step: state });

  const hang = async (kind, { signal }) => {
    states[kind] = 'running';
    await once(signal, 'abort');
    states[kind] = signal.reason.message;
    throw signal.reason;
  };
  const first = await startBackgroundWorkService(hang, {
    options,
    database: async () => ({ ...place, async remove() {} }),
  });
  await first.begin();
  await expect.poll(() => states).toEqual(all('running'));
  await first.app.stop();
  expect(states).toEqual(all('The instance is stopping.'));

  const finish = (kind) => {
    states[kind] = 'done';
  };
  await startBackgroundWorkService(finish, { options, database: async () => place });
  await expect.poll(() => states).toEqual(all('done'));
});
