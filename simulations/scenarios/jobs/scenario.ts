/** The production jobs and schedules on three instances, under the faults of `simulate`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { AnyTables, Transaction } from 'holdfast/database';
import { defineJob, type withJobs } from 'holdfast/jobs';
import { defineService, type ServiceDefinition } from 'holdfast/service';
import type { Simulated, SimulateOptions } from 'holdfast/simulate';
import { z } from 'zod';

export type JobsLibrary = { readonly withJobs: typeof withJobs };

const Count = defineJob('count', z.int());
/** Jobs of this type are enqueued in pairs, in one transaction. */
const Tally = defineJob('tally', z.int());
const Call = defineJob('call', z.int(), { group: (n) => n % 2 });
const [concurrency, groupConcurrency, everyMs] = [3, 2, 20_000];

/** Records an effect. The table has no unique constraint, which would hide a duplicate. */
const note = (to: Pick<Transaction<AnyTables>, 'insertInto'>, what: string, n: number, at = Date.now()) =>
  to.insertInto('notes').values({ what, n, at }).execute();

function shop(library: JobsLibrary): ServiceDefinition {
  const service = defineService({
    name: 'shop',
    database: { migrations: ['CREATE TABLE notes (what TEXT, n BIGINT, at BIGINT)'] },
    http(app, { database }) {
      app.post<{ Body: { n: number; delayMs: number } }>('/order', async ({ body: { n, delayMs } }) => {
        const dueAtMs = Date.now() + delayMs;
        await database.transaction().execute(async (tx) => {
          await note(tx, 'wanted', n, dueAtMs);
          await tx.enqueue(Count, n, { dueAtMs });
          await tx.enqueue(Call, n);
          await tx.enqueueAll(Tally, [n, n]);
          if (n % 5 === 0)
            throw Object.assign(new Error('Rolled back.'), { statusCode: 409, expose: true });
        });
        return {};
      });
    },
  });
  return library.withJobs<{ count: typeof Count; call: typeof Call; tally: typeof Tally }>(service, {
    jobs: {
      count: {
        ...{ on: Count, backoffMs: 50, concurrency: 2 },
        async handle({ payload, attempt }, { tx }) {
          await note(tx, 'counted', payload);
          if (attempt === 1 && payload % 3 === 0) throw new Error('A transient failure.');
        },
      },
      tally: { on: Tally, handle: ({ payload }, { tx }) => note(tx, 'tallied', payload) },
      call: {
        ...{ on: Call, backoffMs: 50, concurrency, groupConcurrency },
        async effect({ payload }, { database, signal }) {
          const jobs = database.selectFrom('holdfast_jobs').select('grp').where('name', '=', 'call');
          const running = await jobs.where('state', '=', 'running').execute();
          const own = running.filter(({ grp }) => grp === `${payload % 2}`);
          if (running.length > concurrency || own.length > groupConcurrency)
            await note(database, 'excess', payload);
          await sleep(Math.random() * 1_000, undefined, { signal });
          await note(database, 'called', payload);
        },
      },
    },
    schedules: {
      tick: { everyMs, catchUp: 'all', handle: ({ dueAtMs }, { tx }) => note(tx, 'tick', dueAtMs) },
    },
  });
}

async function workload({ request, random, sleep, skip }: Simulated): Promise<number[]> {
  const accepted: number[] = [];
  const order = async (n: number): Promise<void> => {
    await sleep(random.below(500));
    const json = { n, delayMs: n === 7 ? 30_000 : random.below(2) * random.below(2_000) };
    const response = await request('shop', { method: 'POST', path: '/order', json }).catch(() => undefined);
    if (response?.status === 200) accepted.push(n);
  };
  await Promise.all(Array.from({ length: 10 }, (_, n) => order(n + 1)));
  await sleep(2_000);
  await skip(2 * everyMs);
  return accepted;
}

function ensure(condition: boolean, text: string): void {
  if (!condition) throw new Error(text);
}

async function invariant({ database, result }: Simulated & { readonly result: number[] }): Promise<void> {
  const notes = await database('shop').selectFrom('notes').selectAll().execute();
  const jobs = await database('shop')
    .selectFrom('holdfast_jobs')
    .select(['name', 'state', 'payload'])
    .execute();
  const of = (what: string, n?: number) =>
    notes.filter((each) => each.what === what && (n ?? each.n) === each.n);
  ensure(of('excess').length === 0, 'Limits: more attempts held a lease than a limit allows.');
  for (let n = 1; n <= 10; n++) {
    const [wanted, counted] = [of('wanted', n), of('counted', n)];
    ensure(wanted.length > 0 || !result.includes(n), `Order ${n} was lost.`);
    ensure(counted.length <= wanted.length, `Exactly once: job ${n} took effect ${counted.length} times.`);
    const dueMs = Math.min(...wanted.map(({ at }) => at));
    // The clocks of two instances may be 18 s apart, and a clock may jump back after the job is claimed.
    ensure(
      counted.every(({ at }) => at >= dueMs - 18_000),
      `Not early: job ${n} ran before its time.`,
    );
    // Faults may interrupt a job often enough to make it a dead letter.
    const dead = (name: string) =>
      jobs.filter((job) => job.state === 'dead' && job.name === name && job.payload === `${n}`);
    ensure(
      counted.length + dead('count').length === wanted.length,
      `Not finished: job ${n} took no effect.`,
    );
    const excess = of('tallied', n).length + dead('tally').length - 2 * wanted.length;
    ensure(excess === 0, `${excess > 0 ? 'Exactly once' : 'Not finished'}: pair ${n} is off by ${excess}.`);
    ensure(
      of('called', n).length + dead('call').length >= wanted.length,
      `Not finished: effect ${n} never ran.`,
    );
  }
  const ticks = of('tick')
    .map(({ n }) => n)
    .sort((a, b) => a - b);
  ensure(ticks.length >= 2, 'Not finished: the schedule has not caught up.');
  ensure(
    ticks.every((n, index) => n === ticks[0] + index * everyMs),
    `Each due time once: ${ticks.join()}`,
  );
}

export const jobsScenario = (library: JobsLibrary): SimulateOptions<number[]> => ({
  services: [shop(library)],
  instances: 3,
  workload,
  invariant,
});
