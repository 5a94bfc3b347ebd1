import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { sql } from '../../../storage/database/index.ts';
import { defineJob } from '../index.ts';
import {
  expectEventually,
  GroupedTestJob,
  IntegerTestJob,
  integerRange,
  recordJobPayloadHandler,
  startJobService,
  untilAborted,
} from './stage.ts';

const hourMs = 3_600_000;
const change = (shop, values) => shop.db().updateTable('holdfast_jobs').set(values).execute();

/**
 * Tests how jobs recover from requeueing, slow queues and database outages on the given database (SQLite or
 * PostgreSQL).
 */
export function defineJobRecoveryTests(database): void {
  const start = (job, others) =>
    startJobService(database, { jobs: { work: { on: IntegerTestJob, ...job }, ...others } });
  for (const [name, tests] of Object.entries({ returning, neighbours, stalls }))
    describe(name, () => tests(start));
}

function returning(start): void {
  it.each([
    ['an operator has retried', { state: 'dead' }],
    ['a dead instance has left', { state: 'running', owner: 'gone' }],
  ])('deduplicates against a job that %s', async (_, values) => {
    const shop = await start({ effect() {}, rate: { count: 1, perMs: hourMs } });
    await shop.db().enqueue(IntegerTestJob, 0);
    await shop.all.runJobs();
    const id = await shop.db().enqueue(IntegerTestJob, 1, { key: 'k' });
    await change(shop, { ...values, slot: id });
    await shop.operate('retry', { id: 'all' });
    await expectEventually(shop.queue).toMatchObject({ due: 1 });
    expect(await shop.db().enqueue(IntegerTestJob, 2, { key: 'k' })).toBe(id);
  });

  it('does not start a job early that an instance with a fast clock has made ready', async () => {
    const shop = await start({ handle: recordJobPayloadHandler });
    await shop.db().enqueue(IntegerTestJob, 1, { delayMs: hourMs });
    await change(shop, { state: 'ready' });
    await shop.db().enqueue(IntegerTestJob, 2);
    await expectEventually(shop.seen).toContain(2);
    expect(await shop.seen()).toEqual([2]);
    await shop.runAfter(hourMs + 1);
    expect(await shop.seen()).toEqual([2, 1]);
  });
}

function neighbours(start): void {
  it("does not starve a group when thousands of another group's delayed jobs become due", async () => {
    const seen = [];
    const gate = Promise.withResolvers();
    const effect = ({ payload }, { signal }) =>
      seen.push(payload) === 1 ? gate.promise : sleep(300, 0, { signal });
    const shop = await start({ on: GroupedTestJob, effect, concurrency: 1 });
    await shop.db().enqueueAll(GroupedTestJob, Array(4_000).fill(1), { delayMs: hourMs });
    await shop.db().enqueue(GroupedTestJob, 100, { delayMs: hourMs + 1 });
    shop.all.moveClock(2 * hourMs);
    const delayed = shop.db().selectFrom('holdfast_jobs').select('id').where('state', '=', 'delayed');
    await expectEventually(() => delayed.limit(1).execute()).toEqual([]);
    gate.resolve();
    await expectEventually(() => seen.slice(0, 2)).toEqual([1, 100]);
  });

  it('claims few jobs of a slow queue at a time, although another queue is fast', async () => {
    const Slow = defineJob('slow', z.int());
    const shop = await start({ handle() {} }, { slow: { on: Slow, handle: () => sleep(200) } });
    await shop.db().enqueueAll(IntegerTestJob, integerRange(300));
    await shop.all.runJobs();
    await shop.db().enqueueAll(Slow, integerRange(100));
    await expectEventually(async () => (await shop.queue()).running).toBeGreaterThan(0);
    expect((await shop.queue()).running).toBeLessThanOrEqual(4);
  });

  it('runs each effect of concurrent batches once, within the limit of the instance', async () => {
    let busy = 0;
    let peak = 0;
    const seen = [];
    const effect = async ({ payload }) => {
      peak = Math.max(peak, ++busy);
      await sleep(1).then(() => busy--);
      seen.push(payload);
    };
    const shop = await start({ effect, instanceConcurrency: 300 });
    await Promise.all(
      integerRange(20).map((n) =>
        shop.db().enqueueAll(IntegerTestJob, integerRange(100, 100 * n), { priority: n % 3 }),
      ),
    );
    await shop.all.runJobs();
    expect([peak, seen.sort((a, b) => a - b)]).toEqual([300, integerRange(2_000)]);
  });

  it('stores none of the jobs that share a commit if one of its statements fails', async () => {
    const on = defineJob('large', z.string());
    const shop = await start({ on, effect() {} });
    await sql`CREATE UNIQUE INDEX once ON holdfast_jobs (name) WHERE length(payload) < 9`.execute(
      shop.db(),
    );
    const payloads = [...Array(20).fill('x'.repeat(250_000)), '', ''];
    const ids = payloads.map((payload) => shop.db().enqueue(on, payload, { delayMs: hourMs }));
    const stored = (await Promise.allSettled(ids)).filter(({ status }) => status === 'fulfilled');
    expect([stored.length, (await shop.queue()).delayed]).toEqual([0, 0]);
  });
}

function stalls(start): void {
  it('does not blame a job for a lease that was lost in an outage of the database', async () => {
    const seen = [];
    const effect = async (_, { signal }) =>
      seen.push('begun') === 1 && seen.push(await untilAborted(signal));
    const shop = await start({ effect });
    await shop.db().enqueue(IntegerTestJob, 1);
    await expectEventually(() => seen).toHaveLength(1);
    await change(shop, { interruptions: 3 });
    await sql`ALTER TABLE holdfast_job_members RENAME TO unreachable`.execute(shop.db());
    await expectEventually(() => seen).toHaveLength(2);
    await sql`ALTER TABLE unreachable RENAME TO holdfast_job_members`.execute(shop.db());
    await expectEventually(() => seen).toEqual(['begun', 'The attempt has lost its lease.', 'begun']);
  });

  it('commits a job whose handler runs for longer than a lease lasts', async () => {
    const handle = async (job, context) => {
      for (const _ of integerRange(13)) await recordJobPayloadHandler(job, context).then(() => sleep(500));
    };
    const shop = await start({ handle });
    await shop.db().enqueue(IntegerTestJob, 1);
    await expectEventually(shop.seen).toHaveLength(13);
  });
}
