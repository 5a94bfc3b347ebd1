import { setTimeout } from 'node:timers/promises';
import { expect, inject, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { type AnyTables, type Database, openDatabase } from '../../storage/database/index.ts';
import { newSqlite, type TestPlace } from '../../storage/database/testing/index.ts';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { ServiceProcess } from '../service/testing/index.ts';
import { type EventsStatus, eventsPath } from './index.ts';

const eventCount = inject('isFull') ? 100_000 : 10_000;
const killsMin = 16;
const main = 'src/application/events/testing/soak-service.ts';
const pick = <T>(items: readonly T[]): T => items[Math.floor(Math.random() * items.length)] as T;

async function open(newPlace: () => Promise<TestPlace>): Promise<[TestPlace['env'], Database<AnyTables>]> {
  const { place, env, remove } = await newPlace();
  const database = await openDatabase(place, { host: nodeHost({ faultsAllowed: false }) });
  onTestFinished(() => database.destroy().then(remove));
  return [env, database];
}

async function start(role: string, env: Readonly<Record<string, string>>): Promise<ServiceProcess> {
  const process = new ServiceProcess(main, { args: [role], env });
  onTestFinished(async () => void (await process.kill()));
  return process.start();
}

/**
 * Publishes through 16 clients while processes are killed, until there have been enough events and enough
 * kills.
 */
async function stress(sources: readonly ServiceProcess[], victims: readonly ServiceProcess[]) {
  const tally = { committed: 0, rolledBack: 0, unknown: 0, kills: 0 };
  const isBusy = (): boolean => tally.committed < eventCount || tally.kills < killsMin;
  const client = async (): Promise<void> => {
    while (isBusy()) {
      const key = Math.random() < 0.005 ? 'poison' : `key-${Math.floor(Math.random() * 200)}`;
      const order = { key, count: pick([1, 2, 10, 30]), rollBack: Math.random() < 0.1 };
      const { status } = await pick(sources)
        .ask('POST', '/count', order)
        .catch(() => ({ status: 0 }));
      tally[status === 200 ? 'committed' : status === 409 ? 'rolledBack' : 'unknown'] += order.count;
      // Slow restarts must not multiply the number of events, and with it the duration of the soak.
      if (tally.committed > eventCount) await setTimeout(500);
      else if (status === 0) await setTimeout(50);
    }
  };
  const killer = async (): Promise<void> => {
    while (isBusy()) {
      await setTimeout(300 + Math.random() * 1_200);
      const victim = victims[tally.kills++ % victims.length] as ServiceProcess;
      await victim.kill();
      await victim.start();
    }
  };
  await Promise.all([killer(), ...Array.from({ length: 16 }, client)]);
  return tally;
}

// SQLite has one writer at a time, so there a long transaction makes the others wait.
it.each([
  ['SQLite', newSqlite, 1_000],
  ['PostgreSQL', newPostgres, 15_000],
])(
  'on %s every committed event takes effect once and in order, despite kill -9',
  async (name, newPlace, holdMs) => {
    const [[sourceEnv, sourceDatabase], [sinkEnv, sinkDatabase]] = [
      await open(newPlace),
      await open(newPlace),
    ];
    const [spared, ...sources] = await Promise.all([1, 2, 3].map(() => start('source', sourceEnv)));
    const sinks = await Promise.all(
      sources.map(({ url }, i) =>
        start('sink', { ...sinkEnv, SOURCE: url, HOLDFAST_INSTANCE: `sink-${i}` }),
      ),
    );
    const body = JSON.stringify({ key: 'slow', count: 3, holdMs });
    const slow = fetch(`${spared?.url}/count`, { method: 'POST', body });
    const tally = await stress(sources, [...sources, ...sinks]);
    expect((await slow)?.status).toBe(200);

    const status = async (of?: ServiceProcess) => (await of?.ask('GET', eventsPath))?.body as EventsStatus;
    const counters = await sourceDatabase.selectFrom('counters').selectAll().execute();
    const total = counters.reduce((sum, { n }) => sum + n, 0);
    const waiting = counters.find(({ key }) => key === 'poison')?.n - 5;
    await expect
      .poll(async () => (await status(sinks[0])).consumers[0], { timeout: 300_000, interval: 500 })
      .toMatchObject({ position: total, retrying: 0, dead: 1, waiting });
    expect((await status(spared)).log?.head).toBe(total);

    const rows = await sinkDatabase.selectFrom('seen').select(['key', 'n']).orderBy('id').execute();
    const seen = Map.groupBy(rows, ({ key }) => key);
    expect(seen.size).toBe(counters.length);
    for (const { key, n } of counters) {
      const expected = Array.from({ length: key === 'poison' ? 4 : n }, (_, i) => i + 1);
      expect(
        seen.get(key)?.map((row) => row.n),
        key,
      ).toEqual(expected);
    }
    const events = sourceDatabase.selectFrom('holdfast_events').select(['id', 'position']);
    const late = await events.where('key', '=', '=slow').orderBy('id').executeTakeFirstOrThrow();
    if (name === 'PostgreSQL') expect(late.position - late.id).toBeGreaterThan(1_000);
    console.log(name, { ...tally, total, handled: rows.length, overtakenBy: late.position - late.id });
  },
);
