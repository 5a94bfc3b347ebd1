import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { PostgresCluster } from '../../../src/storage/database/testing/postgres/index.ts';
import { AuthenInstances, clusterKey, type SignedInTestUser } from './testing/instances.ts';

let cluster: PostgresCluster;
let authen: AuthenInstances;
let anna: SignedInTestUser;
let ben: SignedInTestUser;

beforeAll(async () => {
  cluster = await PostgresCluster.start({ replicas: 2 });
  authen = await AuthenInstances.start(cluster);
  [anna, ben] = [await authen.join('anna'), await authen.join('ben', 'employee')];
});
afterAll(() => authen.stop());

async function rate(rating: string): Promise<void> {
  const path = `/users/patch/rating?user_id=${ben.id}&new_rating=${rating}`;
  expect((await authen.ask('PATCH', path, { headers: anna.headers })).status).toBe(200);
}

/** Reads by server, in the order of `cluster.servers`, from the metrics of both instances. */
async function reads(): Promise<number[]> {
  const headers = { 'x-holdfast-key': clusterKey };
  const scrape = async ({ address }: { address: string }) =>
    (await fetch(`${address}/metrics`, { headers })).text();
  const lines = (await Promise.all(authen.services.map(scrape))).join('').split('\n');
  return cluster.servers.map(({ name }) =>
    lines
      .filter((line) => line.startsWith('holdfast_db_reads_total{') && line.includes(name))
      .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0),
  );
}

it('at least 90 % of the reads go to the replicas, split evenly', async () => {
  const before = await reads();
  const client = async () => {
    // A replica that lags is skipped until it has caught up, which must be a small part of the run.
    for (let round = 1; round <= 400; round++) {
      if (round % 20 === 0) await rate(`${1 + ((round / 20) % 5)}`);
      const path = round % 2 === 0 ? '/users/list/employee' : `/utilities/check?user_id=${ben.id}`;
      expect((await authen.ask('GET', path, { headers: anna.headers })).status).toBe(200);
    }
  };
  await Promise.all(Array.from({ length: 8 }, client));
  const [one = 0, two = 0, primary = 0] = (await reads()).map(
    (count, index) => count - (before[index] ?? 0),
  );
  expect(one + two).toBeGreaterThan(3_200);
  expect((one + two) / (one + two + primary)).toBeGreaterThanOrEqual(0.9);
  expect(one / (one + two)).toBeCloseTo(0.5, 1);
});

it('no instance shows older data while replay is paused on one replica, then on both', async () => {
  let tenths = 0;
  for (const [index, replica] of cluster.replicas.entries()) {
    const carl = await authen.join(`carl ${index}`);
    await replica.pauseReplay();
    onTestFinished(() => replica.resumeReplay());
    for (let round = 0; round < 20; round++) {
      const rating = (++tenths / 10).toFixed(1);
      await rate(rating);
      for (const _ of authen.services)
        expect((await authen.ask('GET', '/list/employee')).body).toMatchObject([{ rating }]);
    }
    await authen.ask('POST', '/authen/signout', { headers: carl.headers });
    for (const _ of authen.services)
      expect((await authen.ask('POST', '/authen/refresh', { headers: carl.headers })).status).toBe(401);
  }
});
