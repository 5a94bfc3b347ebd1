import { expect, it, onTestFinished } from 'vitest';
import { newSqlite } from '../../../storage/database/testing/index.ts';
import { startUnderTest } from '../testing/service-under-test.ts';

it('a failed statement is named in the log without its parameters, and not in the response', async () => {
  const { env, remove } = await newSqlite();
  onTestFinished(remove);
  const subject = await startUnderTest(
    {
      database: { migrations: ['CREATE TABLE notes (text TEXT CHECK (length(text) < 3))'] },
      http(app, { database }) {
        app.post('/', () => database.insertInto('notes').values({ text: 'secret' }).execute());
      },
    },
    { env },
  );
  onTestFinished(() => subject.stop());
  const response = await fetch(subject.url('/'), { method: 'POST' });
  expect(response.status).toBe(500);
  expect(await response.text()).not.toMatch(/insert|notes|check|secret/i);
  await expect.poll(() => subject.logged.join('')).toContain('in the statement insert into');
  expect(subject.logged.join('')).not.toContain('secret');
});
