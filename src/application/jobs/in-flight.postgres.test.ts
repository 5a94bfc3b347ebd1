import { expect, it, onTestFinished, vi } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { newPostgres, restoreDump } from '../../storage/database/testing/postgres/index.ts';
import { startServices } from '../api/testing/index.ts';
import { deskWithUnfinishedJobs, Note } from './testing/in-flight.ts';

/** Ten minutes after the dumps were written. */
const startMs = Date.UTC(2024, 0, 1, 1, 10);

it.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('finishes the jobs and continues the schedule that 0.12.0 left in %s', async (_, newPlace) => {
  const place = await newPlace();
  await restoreDump(place, new URL('testdata/in-flight-0.12.0', import.meta.url));

  const { now } = Date;
  const behindMs = now() - startMs;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() - behindMs);
  onTestFinished(() => clock.mockRestore());

  await using app = await startServices([deskWithUnfinishedJobs(false)], { database: async () => place });
  const database = app.database('desk');
  const notes = async () =>
    (await database.selectFrom('notes').select('what').execute()).map(({ what }) => what).sort();

  // The delayed job still holds its key.
  await database.enqueue(Note, { org: 'b', what: 'second' }, { key: 'later' });
  await app.runJobs(60_000);
  expect(await notes()).toEqual(['2024-01-01T01:00:00.000Z', 'ready', 'retrying', 'running']);

  const { deadLetters } = await app.jobs('desk');
  expect(deadLetters).toMatchObject([{ name: 'note', group: 'a', error: 'Rejected.' }]);
  await fetch(`${app.address('desk')}/_holdfast/jobs/retry`, {
    method: 'POST',
    headers: { 'x-holdfast-key': app.clusterKey },
    body: JSON.stringify({ id: deadLetters[0].id }),
  });

  app.moveClock(3_600_000);
  await app.runJobs(60_000);
  const runs = ['2024-01-01T01:00:00.000Z', '2024-01-01T02:00:00.000Z'];
  expect(await notes()).toEqual([...runs, 'dead', 'delayed', 'ready', 'retrying', 'running']);
  expect(await database.selectFrom('holdfast_jobs').select('id').execute()).toEqual([]);
});
