import { expect, it, vi } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { defineEvent } from '../../application/events/index.ts';
import { defineJob } from '../../application/jobs/index.ts';
import { startService } from '../../application/service/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { currentContext } from '../../network/calls/index.ts';
import { sql } from '../../storage/database/index.ts';
import { askPostgres, newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { fixedConfigSource } from './config/index.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startRegistryWithInstances } from './testing/stage.ts';

const host = nodeHost({ faultsAllowed: false });
const Notes = defineApi('notes', { put: { http: 'PUT /note', idempotent: true } });
const Noted = defineEvent('notes.noted', z.int());
const Remind = defineJob('remind', z.int());
const later = { delayMs: 3_600_000 };

const migrations = [
  'CREATE TABLE notes (payload TEXT)',
  "CREATE PROCEDURE add_note(text) LANGUAGE sql AS 'INSERT INTO notes VALUES ($1)'",
  "CREATE FUNCTION note(text) RETURNS void LANGUAGE sql AS 'INSERT INTO notes VALUES ($1)'",
];

const writes = [
  (database, value) => database.insertInto('notes').values({ payload: value }).execute(),
  (database, value) => sql`CALL add_note(${value})`.execute(database),
  (database, value) => sql`SELECT note(${value})`.execute(database),
  (database, value) => database.transaction().execute((tx) => tx.publish(Noted, value)),
  (database, value) => database.transaction().execute((tx) => tx.enqueue(Remind, value, later)),
  (database, value) => database.enqueue(Remind, value, later),
];

it('an attempt that the gateway has replaced stores no row, event or job', async () => {
  const attempts = [];
  const write = async (database, context) => {
    if (context.attempt === 1) await vi.waitUntil(() => context.isReplaced, 60_000);
    return Promise.allSettled(writes.map((each) => each(database, context.attempt)));
  };
  const put = (_, { database }) => {
    const context = currentContext();
    attempts[context.attempt - 1] = write(database, context);
    return attempts[context.attempt - 1];
  };
  const notes = implement(Notes, {
    database: { migrations },
    publishes: [Noted],
    jobs: { remind: { on: Remind, effect() {} } },
    handlers: { put },
  });

  const postgres = await newPostgres();
  addCleanup(() => postgres.remove());
  const { url } = postgres.place;
  const env = {
    HOLDFAST_REGISTRY: await startRegistryWithInstances('notes', []),
    DATABASE_URL: url,
    LOG_LEVEL: 'silent',
  };
  const start = async (service) => {
    const running = await startService(service, { host, env });
    addCleanup(() => running.drain(100));
    return running;
  };
  await start(notes);
  await start(notes);
  const routes = [{ prefix: '/', service: 'notes', idempotent: true, keepLateAttempts: true }];
  const { address } = await start(gatewayService(fixedConfigSource({ routes })));

  expect((await fetch(`${address}/note`, { method: 'PUT' })).status).toBe(204);
  expect((await attempts[0]).map(({ reason }) => reason?.code)).toEqual(writes.map(() => 'cancelled'));

  const selects = ['notes', 'holdfast_events', 'holdfast_jobs'].map(
    (table) => `SELECT payload FROM ${table}`,
  );
  expect(await askPostgres(selects.join(' UNION ALL '), url)).toEqual(writes.map(() => ({ payload: '2' })));
});
