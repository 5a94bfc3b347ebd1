import { randomBytes } from 'node:crypto';
import pg from 'pg';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { sql } from '../../../storage/database/index.ts';
import { askPostgres, newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import {
  generateRandomSqlSteps,
  runSqlSteps,
  schemaSqlForRole,
  tableSnapshotSql,
} from './testing/programs.ts';
import { startTransactionalHandlers, TestNoteEvent, transactionalHandlerKinds } from './testing/ways.ts';

const seed = Number(process.env.HOLDFAST_SEED ?? 1);
const role = `holdfast_test_${randomBytes(6).toString('hex')}`;
const prng = new Prng(seed);
const programs = Array.from({ length: 50 }, (_, id) => generateRandomSqlSteps(prng, id, role));
const ids = [...programs.keys()];

/** Runs the programs one by one through plain `pg`. A table stands in for the events. */
async function runPlainly(url) {
  const client = new pg.Client(url);
  await client.connect();
  await client.query(
    [...schemaSqlForRole(role), 'CREATE TABLE events (); GRANT ALL ON events TO PUBLIC'].join(';'),
  );
  const send = (text) =>
    client.query(text === 'publish' ? 'INSERT INTO public.events DEFAULT VALUES' : text);

  const failed = [];
  for (const [id, program] of programs.entries()) {
    await runSqlSteps(['BEGIN ISOLATION LEVEL SERIALIZABLE', ...program, 'COMMIT'], send).catch(
      async () => {
        await send('ROLLBACK');
        failed.push(id);
      },
    );
  }
  await client.end();

  const events = await askPostgres('SELECT count(*) FROM events', url);
  return { failed, events, tables: await askPostgres(tableSnapshotSql, url) };
}

let expected = {};
let service: Awaited<ReturnType<typeof startTransactionalHandlers>>;

beforeAll(async () => {
  await askPostgres(`CREATE ROLE ${role}`);
  const plain = await newPostgres();
  expected = await runPlainly(plain.place.url).finally(plain.remove);

  service = await startTransactionalHandlers(schemaSqlForRole(role), (id, tx) =>
    runSqlSteps(programs[id], (text) =>
      text === 'publish' ? tx.publish(TestNoteEvent, id) : sql.raw(text).execute(tx),
    ),
  );
});

afterAll(async () => {
  await service?.stop();
  await askPostgres(`DROP ROLE ${role}`);
});

it('the generated handlers both commit and fail', () => {
  expect(expected.failed.length).toBeGreaterThan(3);
  expect(expected.failed.length).toBeLessThan(ids.length / 2);
});

it.each(transactionalHandlerKinds)(
  `%s gives the tables and outcomes of plain pg (HOLDFAST_SEED=${seed})`,
  async (way) => {
    const noted = "holdfast_events WHERE name = 'app.noted'";
    await askPostgres(
      `TRUNCATE notes, switches; UPDATE totals SET total = 0; DELETE FROM ${noted}`,
      service.url,
    );

    const failed = await service.run(way, ids);

    const events = await askPostgres(`SELECT count(*) FROM ${noted}`, service.url);
    expect({ failed, events, tables: await askPostgres(tableSnapshotSql, service.url) }).toEqual(expected);
  },
);
