import { expect, it, onTestFinished } from 'vitest';
import { askPostgres, newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { startUnderTest } from '../testing/service-under-test.ts';

it('a read-only server gives 503 within the deadline and fails /ready, until it accepts writes', async () => {
  const { env, place, remove } = await newPostgres();
  onTestFinished(remove);
  const subject = await startUnderTest(
    {
      database: { migrations: ['CREATE TABLE notes (text TEXT)'] },
      http(app, { database }) {
        const list = () => database.selectFrom('notes').selectAll().execute();
        app.get('/notes', list);
        app.post('/notes', () => database.insertInto('notes').values({ text: 'a' }).execute().then(list));
      },
    },
    { env },
  );
  onTestFinished(() => subject.stop());
  const post = (timeoutMs: number) =>
    fetch(subject.url('/notes'), { method: 'POST', headers: { 'x-holdfast-timeout-ms': `${timeoutMs}` } });
  const ready = async () => (await fetch(subject.url('/ready'))).json();
  const name = new URL(place.url).pathname.slice(1);

  await askPostgres(`ALTER DATABASE ${name} SET default_transaction_read_only = on`);
  await askPostgres(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '${name}'`);
  const refused = await post(500);
  expect([refused.status, refused.headers.get('retry-after')]).toEqual([503, '1']);
  await expect.poll(ready).toEqual({ status: 'database unavailable' });
  expect((await fetch(subject.url('/ready'))).status).toBe(503);
  expect(await (await fetch(subject.url('/notes'))).json()).toEqual([]);

  const waiting = post(15_000);
  await askPostgres(`ALTER DATABASE ${name} RESET default_transaction_read_only`);
  expect(await (await waiting).json()).toEqual([{ text: 'a' }]);
  expect(await ready()).toEqual({ status: 'ready' });
  expect(subject.logged.join('')).toMatch(/changed role.*read-only/);
});
