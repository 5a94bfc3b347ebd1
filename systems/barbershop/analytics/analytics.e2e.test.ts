import { copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { DuckDBInstance } from '@duckdb/node-api';
import { parse } from 'csv-parse/sync';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { schemaVersion3FixtureUrl } from '../acceptance/testing/upgrade.ts';
import type { DemoClient } from '../demo/guest.ts';
import { BarbershopUnderTest, singleInstances } from '../testing/barbershop.ts';
import { createBookingTestClient } from '../testing/booking.ts';
import { signUpAndSignIn } from '../testing/stage.ts';
import {
  expectExactBarberMetrics,
  runWorkloadWithProcessKills,
  signUpTestAdmin,
} from './testing/crashes.ts';
import { expectedBarberMetrics } from './testing/ledger.ts';
import { AnalyticsTestWorkload } from './testing/workload.ts';

let shop: BarbershopUnderTest;
let admin: DemoClient;
const { ask, newUser } = createBookingTestClient(() => ({ shop, isLab: false }));

beforeAll(async () => {
  const prepare = (stopped) => {
    for (const service of ['authen', 'chat'] as const) {
      const { file } = stopped.databaseOf(service);
      mkdirSync(dirname(file), { recursive: true });
      copyFileSync(schemaVersion3FixtureUrl(`${service}.sqlite`), file);
    }
  };
  shop = await BarbershopUnderTest.start({ ETL_INTERVAL_S: '0.5' }, prepare, singleInstances);
  admin = await signUpTestAdmin(shop, 'chief');
});
afterAll(() => shop?.stop());

it('backfills data from an earlier release, even if it is erased before the first run', async () => {
  using database = new DatabaseSync(shop.databaseOf('chat').file, { readOnly: true, returnArrays: true });
  const facts = {
    chats: database.prepare('SELECT id, customer_id, employee_id, last_at_ms FROM chats').all(),
    messages: database.prepare('SELECT chat_id, seq, user_id, at_ms FROM messages').all(),
    appointments: [],
  };
  const [[chatId, , barberId]] = facts.chats;
  const expected = expectedBarberMetrics(facts, barberId);
  expect(expected.messages_received).toBeGreaterThan(0);
  await admin.send('POST', '/analytics/etl/run');
  expect(await admin.send('GET', `/analytics/barbers/${barberId}`)).toMatchObject(expected);

  await shop.halt('analytics');
  rmSync(join(shop.dataFolder, 'data/analytics-1'), { recursive: true });
  await admin.send('DELETE', `/chat/chats/delete/${chatId}`);
  await shop.resume('analytics');
  await admin.send('POST', '/analytics/etl/run');
  expect(await admin.send('GET', `/analytics/barbers/${barberId}`)).toMatchObject(expected);
});

it("reports the workload's expected statistics after deletions, kills and a rebuild", async () => {
  const workload = new AnalyticsTestWorkload(`http://${shop.gateway}`, 1);
  for (let count = 0; count < 3; count++) await workload.hire();
  await runWorkloadWithProcessKills(shop, workload, 40, 20);
  await workload.dismiss();
  await expectExactBarberMetrics(shop, admin, workload);
});

it("shows a barber's statistics only to that barber and to admins", async () => {
  const own = await newUser('employee');
  const other = await newUser('employee');
  const customer = await newUser();
  await admin.send('POST', '/analytics/etl/run');
  const statuses = (method: string, path: string) =>
    Promise.all([own, other, customer, undefined].map(async (by) => (await ask(by, method, path)).status));
  expect(await statuses('GET', `/analytics/barbers/${own.id}`)).toEqual([200, 403, 403, 401]);
  expect(await statuses('GET', '/analytics/barbers?format=csv')).toEqual([403, 403, 403, 401]);
  expect(await statuses('POST', '/analytics/etl/run')).toEqual([403, 403, 403, 401]);
  expect(await statuses('GET', '/analytics/_holdfast/export/dim_barber.csv')).not.toContain(200);
  expect(await statuses('GET', '/chat/_holdfast/export/messages')).not.toContain(200);
  await expect(admin.send('GET', `/analytics/barbers/${customer.id}`)).rejects.toThrow(/404/);
  for (const query of ['from=2027-02-30', 'to=soon', 'from=2027-01-02&to=2027-01-01', 'format=xml'])
    expect((await ask(own, 'GET', `/analytics/barbers/${own.id}?${query}`)).status, query).toBe(400);
});

it('keeps a formula as text in CSV, and exports files that another warehouse reads', async () => {
  await signUpAndSignIn({ shop, isLab: false }, 'sum', {
    type: 'employee',
    first_name: '=1+1',
    last_name: 'a,"b',
  });
  await admin.send('POST', '/analytics/etl/run');
  const { body } = await ask(undefined, 'POST', '/authen/authen/signin', {
    username: 'chief',
    password: 'secret',
  });
  const headers = { authorization: `Bearer ${body.token}` };
  const response = await fetch(`http://${shop.gateway}/analytics/barbers?format=csv`, { headers });
  const asText = { first_name: "'=1+1", last_name: 'a,"b' };
  const rows = parse(await response.text(), { columns: true });
  expect(rows.at(-1)).toMatchObject({ ...asText, rating: '0.0', median_response_s: '', revenue: '0' });

  const out = join(shop.dataFolder, 'export');
  for (const format of ['csv', 'parquet'])
    expect((await shop.run('export', '--format', format, '--out', out)).code).toBe(0);
  expect((await shop.run('export', '--format', 'xml')).code).toBe(2);
  expect(parse(readFileSync(join(out, 'dim_barber.csv')), { columns: true })).toContainEqual(
    expect.objectContaining(asText),
  );
  const other = await (await DuckDBInstance.create()).connect();
  const sent = await other.runAndReadAll(`SELECT count(*)::INTEGER FROM '${out}/fact_message.parquet'
    JOIN '${out}/dim_barber.parquet' USING (employee_id) WHERE is_from_barber`);
  expect(sent.getRows()).toEqual([[rows.reduce((sum, row) => sum + Number(row.messages_sent), 0)]]);
});

it('does not advance as_of while a source is down, but loads the other sources', async () => {
  const first = await newUser('employee');
  await admin.send('POST', '/analytics/etl/run');
  await shop.halt('booking');
  const stoppedAt = new Date().toISOString();
  const late = await newUser('employee');
  await expect.poll(async () => (await ask(late, 'GET', `/analytics/barbers/${late.id}`)).status).toBe(200);
  const asOf = async () => (await ask(first, 'GET', `/analytics/barbers/${first.id}`)).body.as_of;
  expect((await asOf()) < stoppedAt).toBe(true);
  expect(await shop.run('etl')).toMatchObject({
    code: 1,
    text: expect.stringContaining('booking was not loaded'),
  });

  // The booking service restarts with a new database, in which the old ids refer to different rows.
  rmSync(dirname(shop.databaseOf('booking').file), { recursive: true });
  await shop.acceptDataLoss('booking');
  await shop.resume('booking');
  await admin.send('POST', '/analytics/etl/run');
  expect((await asOf()) > stoppedAt).toBe(true);
  const { barbers } = await admin.send('GET', '/analytics/barbers');
  expect(barbers.filter(({ appointments }) => appointments > 0)).toEqual([]);
  expect(shop.log).toMatch(/The old facts are in \S+parquet/);
});
