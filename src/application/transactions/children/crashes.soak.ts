import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { openDatabase, sql } from '../../../storage/database/index.ts';
import { newSqlite } from '../../../storage/database/testing/index.ts';
import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { ServiceProcess } from '../../service/testing/index.ts';

const main = path.join(import.meta.dirname, 'testing/soak-service.ts');
const childCount = 10_000;

it.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('10,000 children each run once and are compensated once, through kills, on %s', async (_, newPlace) => {
  const { place, env, remove } = await newPlace();
  const database = await openDatabase(place, { host: nodeHost({ faultsAllowed: false }) });
  const instances = [new ServiceProcess(main, { env }), new ServiceProcess(main, { env })];
  onTestFinished(async () => {
    await Promise.all(instances.map((each) => each.kill()));
    await database.destroy().then(remove);
  });
  await Promise.all(instances.map((each) => each.start()));

  const rowsOf = async (text) => (await sql.raw(text).execute(database)).rows;
  const pollValue = (text) =>
    expect.poll(async () => (await rowsOf(text))[0].value, { timeout: 240_000, interval: 200 });

  // The last child saga's step is refused.
  await instances[0].ask('POST', '/batches', [...Array(childCount).keys(), -1]);
  for (let effects = 0; effects < 2 * childCount; effects += 3_500) {
    await pollValue('SELECT COUNT(*) AS value FROM effects').toBeGreaterThanOrEqual(effects);
    for (const instance of instances) await instance.kill().then(() => instance.start());
  }
  await pollValue('SELECT state AS value FROM holdfast_shop_log').toBe('aborted');

  const perChild = await rowsOf('SELECT COUNT(*) AS count, SUM(change) AS sum FROM effects GROUP BY n');
  expect(perChild.filter(({ count, sum }) => count !== 2 || sum !== 0)).toEqual([]);
  // The nine child sagas that run concurrently with the refused child may be cancelled before their step
  // commits.
  expect(perChild.length).toBeGreaterThanOrEqual(childCount - 9);
});
