import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DuckDBInstance } from '@duckdb/node-api';
import { must, Prng } from 'holdfast/std';
import { expect } from 'vitest';
import type { BarbersReport } from '../../contracts/analytics.ts';
import { DemoClient, type DemoUser } from '../../demo/guest.ts';
import type { BarbershopUnderTest } from '../../testing/barbershop.ts';
import { type AnalyticsTestWorkload, confidentialStrings } from './workload.ts';

export async function signUpTestAdmin(shop: BarbershopUnderTest, username: string): Promise<DemoClient> {
  const person: DemoUser = {
    username,
    password: 'secret',
    first_name: 'A',
    last_name: 'D',
    user_type: 'customer',
  };
  await DemoClient.signUp(`http://${shop.gateway}`, person);
  expect(await shop.run('admin', username)).toMatchObject({ code: 0 });
  return must(await DemoClient.signIn(`http://${shop.gateway}`, person), 'an admin');
}

/**
 * Runs the workload while killing the analytics service and its sources with SIGKILL. Returns the number of
 * kills.
 */
export async function runWorkloadWithProcessKills(
  shop: BarbershopUnderTest,
  workload: AnalyticsTestWorkload,
  steps: number,
  stepsPerKill: number,
): Promise<number> {
  const prng = new Prng(steps);
  const sources = ['chat-1', 'booking-1', 'authen-1', 'chat-2', 'booking-2', 'authen-2', 'chat-3'];
  let killing = Promise.resolve();
  let kills = 0;
  for (let step = 0; step < steps; step++) {
    if (step % stepsPerKill === 0) {
      await killing;
      const victim = kills++ % 2 === 0 ? 'analytics-1' : (sources[prng.below(sources.length)] as string);
      // The victim may still be down from the last kill, in which case this one does not count.
      killing = shop.kill(victim).catch(() => void kills--);
    }
    await workload.step();
  }
  await killing;
  return kills;
}

/**
 * Checks the report against the workload's own record, before and after a rebuild, and checks that the
 * warehouse holds no confidential strings.
 */
export async function expectExactBarberMetrics(
  shop: BarbershopUnderTest,
  admin: DemoClient,
  workload: AnalyticsTestWorkload,
): Promise<void> {
  const rows = async () => {
    const { barbers } = (await admin.send('GET', '/analytics/barbers')) as BarbersReport;
    return barbers.filter(({ last_name }) => last_name === 'Ber');
  };
  await admin.send('POST', '/analytics/etl/run');
  expect(await rows()).toEqual(workload.expected);
  expect(await shop.run('etl', '--rebuild')).toMatchObject({
    code: 0,
    text: expect.stringMatching(/100 %.*recomputed the reports/s),
  });
  expect(await rows()).toEqual(workload.expected);

  await shop.halt('analytics');
  const folder = join(shop.dataFolder, 'data/analytics-1');
  // The tables are searched as well as the raw file, because DuckDB compresses strings.
  const instance = await DuckDBInstance.create(join(folder, 'warehouse.duckdb'), {
    access_mode: 'read_only',
  });
  const connection = await instance.connect();
  const contents = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name }) => readFileSync(join(folder, name), 'latin1'));
  for (const [table] of (await connection.runAndReadAll('SHOW TABLES')).getRows()) {
    const texts = await connection.runAndReadAll(`SELECT string_agg(t::VARCHAR) FROM ${table} AS t`);
    contents.push(String(texts.getRows()[0]));
  }
  connection.closeSync();
  instance.closeSync();
  const found = ['Ber', ...Object.values(confidentialStrings)].filter((word) =>
    contents.some((text) => text.includes(word)),
  );
  expect(found).toEqual(['Ber']);
  await shop.resume('analytics');
}
