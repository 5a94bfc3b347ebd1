import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { currentContext } from '../../../network/calls/index.ts';
import { sql } from '../../../storage/database/index.ts';
import { defineJob, enableEnqueuing } from '../index.ts';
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
const fail = () => Promise.reject(new Error('down'));

/** Tests the guarantees of jobs on the given database (SQLite or PostgreSQL). */
export function defineJobAcceptanceTests(database): void {
  const start = (job, instances) =>
    startJobService(database, { jobs: { work: { on: IntegerTestJob, ...job } } }, instances);
  for (const [name, tests] of Object.entries({ enqueuing, keys, failures, limits, leases }))
    describe(name, () => tests(start));
}

function enqueuing(start): void {
  it('runs each committed job once, and no uncommitted job', async () => {
    const shop = await start({ handle: recordJobPayloadHandler }, 2);
    await shop.transact(async (tx) => void tx.enqueue(IntegerTestJob, 0));
    await expect(shop.transact((tx) => tx.enqueue(IntegerTestJob, -1).then(fail))).rejects.toThrow('down');
    const manual = await shop.db().startTransaction().execute();
    await manual.enqueue(IntegerTestJob, 1);
    await manual.commit().execute();
    await Promise.all(integerRange(20, 2).map((n) => shop.db().enqueue(IntegerTestJob, n)));
    expect(new Set(await shop.db().enqueueAll(IntegerTestJob, integerRange(1_100, 22))).size).toBe(1_100);
    await shop.all.runJobs(25_000);
    expect((await shop.seen()).sort((a, b) => a - b)).toEqual(integerRange(1_122));
    expect(shop.lines).toEqual([]);
  });

  it('starts no job early, and starts due jobs by priority and then in order', async () => {
    const shop = await start({ handle: recordJobPayloadHandler, concurrency: 1 });
    await shop.transact(async (tx) => {
      await tx.enqueue(IntegerTestJob, 6, { dueAtMs: Date.now() + 2 * hourMs, priority: 9 });
      await tx.enqueue(IntegerTestJob, 5, { delayMs: hourMs });
      await tx.enqueue(IntegerTestJob, 4, { priority: -1 });
      await tx.enqueueAll(IntegerTestJob, [2, 3]);
      await tx.enqueue(IntegerTestJob, 1, { priority: 1 });
    });
    await shop.runAfter(hourMs - 60_000);
    expect(await shop.seen()).toEqual([1, 2, 3, 4]);
    await shop.runAfter(60_000);
    expect(await shop.queue()).toMatchObject({ delayed: 1, due: 0 });
    await shop.runAfter(hourMs);
    expect(await shop.seen()).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it('delivers a payload as its schema yields it, and refuses bad ones with the transaction', async () => {
    const on = defineJob(
      'typed',
      z.object({ at: z.date(), cents: z.int().transform((n) => n * 100), any: z.any() }),
    );
    const seen = [];
    const shop = await start({ on, effect: (job, context) => seen.push([job, 'tx' in context]) });
    const good = { at: new Date(5), cents: 2, any: '"\\\0😀' };
    const refused = (...args) => expect(shop.transact(async (tx) => void tx.enqueue(...args))).rejects;
    await refused(on, { ...good, at: 'soon' }).toThrow('schema: at:');
    await refused(on, { ...good, any: new Map() }).toThrow('any: JSON cannot');
    await refused(on, { ...good, any: 'x'.repeat(300_000) }).toThrow('characters, over');
    await refused(IntegerTestJob, 1).toThrow('list it in its "jobs"');
    for (const options of [
      { delay: 5 },
      { delayMs: Number.NaN },
      { dueAtMs: '5' },
      { priority: 0.5 },
      { key: '\0' },
      { replace: true },
    ])
      await refused(on, good, options).toThrow(Object.keys(options)[0]);
    const id = await shop.db().enqueue(on, good, { key: 'k' });
    await shop.all.runJobs();
    expect(seen).toMatchObject([[{ id, key: 'k', attempt: 1, payload: { ...good, cents: 200 } }, false]]);
  });

  it('continues the trace of the request, and reports metrics', async () => {
    const traces = [];
    const shop = await start({ effect: () => traces.push(currentContext()?.traceId) });
    const traceId = '0af7651916cd43dd8448eb211c80319c';
    const headers = { traceparent: `00-${traceId}-b7ad6b7169203331-01` };
    await shop.send('/_holdfast/jobs/run', { name: 'work', payload: 1 }, headers);
    await expectEventually(() => traces).toEqual([traceId]);
    const metrics = async () => (await shop.send('/metrics')).text();
    await expectEventually(metrics).toContain(
      'holdfast_jobs_attempts_total{queue="work",outcome="succeeded"} 1',
    );
    expect(await metrics()).toContain('holdfast_jobs_start_delay_seconds_count{queue="work"} 1');
    await shop.db().enqueue(IntegerTestJob, 1, { delayMs: hourMs });
    await shop.all.stop('shop');
    await shop.add({ jobs: {} });
    await expectEventually(metrics).toContain('holdfast_jobs_stored{queue="work",state="delayed"} 1');
    await shop.runAfter(2 * hourMs);
    expect(await shop.queue()).toMatchObject({
      hasHandler: false,
      due: 1,
      ageMs: expect.closeTo(hourMs, -5),
    });
    expect(await metrics()).toContain('holdfast_jobs_age_seconds{queue="work"}');
  });
}

function keys(start): void {
  it('keeps, replaces or cancels the waiting job', async () => {
    // One at a time: on PostgreSQL, jobs that are due together run in parallel and may commit in any order.
    const shop = await start({ handle: recordJobPayloadHandler, instanceConcurrency: 1 });
    const later = (n, key, more) => shop.db().enqueue(IntegerTestJob, n, { delayMs: hourMs, key, ...more });
    expect(new Set(await Promise.all(integerRange(5).map(() => later(1, 'kept')))).size).toBe(1);
    await later(-1, 'kept');
    expect(await later(-2, 'replaced')).not.toBe(await later(2, 'replaced', { replace: true }));
    await later(-3, 'cancelled');
    await expect(shop.transact((tx) => tx.cancelJob(IntegerTestJob, 'kept').then(fail))).rejects.toThrow(
      'down',
    );
    const cancel = () => shop.db().cancelJob(IntegerTestJob, 'cancelled');
    expect([await cancel(), await cancel()]).toEqual([true, false]);
    await shop.runAfter(hourMs + 1);
    await later(3, 'kept', { delayMs: 0 });
    await shop.all.runJobs();
    expect(await shop.seen()).toEqual([1, 2, 3]);
  });

  it("accepts a job with a running job's key, and never retries one cancelled while running", async () => {
    const gate = Promise.withResolvers();
    const seen = [];
    const effect = ({ payload }) => seen.push(payload) && gate.promise.then(fail);
    const shop = await start({ effect, backoffMs: hourMs });
    const enqueue = (n, key) => shop.db().enqueue(IntegerTestJob, n, { key });
    for (const [n, key] of [
      [1, 'a'],
      [2, 'a'],
      [3, 'b'],
    ]) {
      await enqueue(n, key);
      await expectEventually(() => seen).toContain(n);
    }
    expect(await shop.db().cancelJob(IntegerTestJob, 'b')).toBe(false);
    gate.resolve();
    await shop.all.runJobs();
    await enqueue(4, 'a');
    expect(await shop.queue()).toMatchObject({ retrying: 2, due: 0, running: 0 });
    expect(await shop.db().cancelJob(IntegerTestJob, 'a')).toBe(true);
    await shop.runAfter(2 * hourMs);
    expect(seen).toEqual([1, 2, 3]);
  });
}

function failures(start): void {
  it('backs off for about 13 hours, and leaves a dead letter to an operator', async () => {
    const ids = new Set();
    let isDown = true;
    const shop = await start({ effect: (job) => ids.add(job.id) && isDown && fail() });
    const id = await shop.db().enqueue(IntegerTestJob, 7);
    const show = async () => (await shop.operate('show', { id })).json();
    let aheadMs = 0;
    for (let attempts = 1; attempts < 25; attempts++) {
      await expectEventually(async () => (await show()).attempts).toBeGreaterThanOrEqual(attempts);
      const pauseMs = Math.max(0, (await show()).dueAtMs - Date.now() - aheadMs);
      aheadMs += pauseMs;
      shop.all.moveClock(pauseMs);
      await shop.operate('poll', {});
    }
    await expectEventually(show).toMatchObject({ state: 'dead', attempts: 25, error: 'down', payload: 7 });
    expect(aheadMs / hourMs).toSatisfy((hours) => hours > 13 && hours < 14.5);
    // The line is logged after the commit.
    await expectEventually(() => shop.lines.at(-1)).toMatchObject({
      status: 'dead letter',
      job_id: id,
      error: expect.any(Error),
    });
    expect((await shop.all.jobs('shop')).deadLetters).toMatchObject([{ id }]);
    isDown = false;
    expect(await (await shop.operate('retry', { id: 'all' })).json()).toEqual({ count: 1 });
    await shop.all.runJobs();
    expect([(await shop.operate('cancel', { id })).status, ...ids]).toEqual([404, id]);
  });

  it('waits for Retry-After, and aborts an attempt at its timeout', async () => {
    const seen = [];
    const response = new Response('', { status: 429, headers: { 'retry-after': '3600' } });
    const effect = async ({ attempt }, { signal }) => {
      if (attempt === 1) throw new Error('busy', { cause: response });
      seen.push(await untilAborted(signal));
    };
    const shop = await start({ effect, backoffMs: 1, attemptsMax: 2, timeoutMs: 200 });
    const id = await shop.db().enqueue(IntegerTestJob, 1);
    await shop.all.runJobs();
    await shop.runAfter(hourMs - 60_000);
    expect(seen).toEqual([]);
    expect((await (await shop.operate('show', { id })).json()).error).toBe('busy: HTTP status 429');
    await shop.runAfter(61_000);
    expect(seen).toEqual(['The job did not finish within 200 ms.']);
    expect(await shop.queue()).toMatchObject({ dead: 1 });
    await shop.operate('cancel', { id });
    expect(await shop.queue()).toMatchObject({ dead: 0 });
  });

  it('fails only the job whose handler throws, hangs or swallows a failed statement', async () => {
    const late = Promise.withResolvers();
    const handle = async (job, context) => {
      await recordJobPayloadHandler(job, context);
      if (job.payload === 2) await fail();
      if (job.payload === 4) await sql`SELECT nothing`.execute(context.tx).catch(() => {});
      if (job.payload !== 6) return;
      await untilAborted(context.signal).then(() => sleep(50));
      late.resolve(recordJobPayloadHandler(job, context).catch(() => {}));
    };
    const shop = await start({ handle, attemptsMax: 1, timeoutMs: 700 });
    await shop.db().enqueueAll(IntegerTestJob, integerRange(8));
    await Promise.all([shop.all.runJobs(), late.promise]);
    expect((await shop.seen()).sort()).toEqual([0, 1, 3, 5, 7]);
    expect(await shop.queue()).toMatchObject({ dead: 3 });
  });
}

function limits(start): void {
  it('limits concurrency overall and per group across instances, and rotates groups', async () => {
    const running = new Set();
    const order = [];
    const peaks = { all: 0, group: 0 };
    const effect = async ({ payload }) => {
      order.push(payload);
      running.add(payload);
      const groups = Map.groupBy(running, (n) => Math.floor(n / 100));
      peaks.all = Math.max(peaks.all, running.size);
      peaks.group = Math.max(peaks.group, ...groups.values().map(({ length }) => length));
      // On a busy machine, two jobs of a group overlap only if one waits for the other.
      if (payload === 30) await expectEventually(() => peaks.group).toBeGreaterThan(1);
      await sleep(10);
      running.delete(payload);
    };
    const shop = await start({ on: GroupedTestJob, effect, concurrency: 3, groupConcurrency: 2 }, 3);
    await shop
      .db()
      .enqueueAll(GroupedTestJob, [
        ...integerRange(40),
        ...integerRange(3, 100),
        ...integerRange(3, 200),
        300,
        400,
      ]);
    await shop.all.runJobs(25_000);
    expect(peaks).toEqual({ all: 3, group: 2 });
    expect([order.length, order.slice(-15).filter((n) => n >= 100)]).toEqual([48, []]);
  });

  it('enforces a rate limit across instances', async () => {
    const shop = await start({ handle: recordJobPayloadHandler, rate: { count: 4, perMs: hourMs } }, 2);
    await shop.db().enqueueAll(IntegerTestJob, integerRange(10));
    for (const [aheadMs, count] of [
      [0, 4],
      [0.9 * hourMs, 4],
      [0.13 * hourMs, 8],
    ]) {
      shop.all.moveClock(aheadMs);
      await expectEventually(shop.seen).toHaveLength(count);
      await expect(shop.all.runJobs(100)).rejects.toThrow(`work (${10 - count} due`);
    }
  });
}

function leases(start): void {
  const orphan = (shop, more) =>
    shop
      .db()
      .updateTable('holdfast_jobs')
      .set({ state: 'running', owner: 'gone', ...more })
      .execute();

  it('aborts an effect whose lease was taken, and runs it again', async () => {
    const seen = [];
    const effect = async ({ attempt }, { signal }) =>
      seen.push(attempt) === 1 && seen.push(await untilAborted(signal));
    const shop = await start({ effect });
    await shop.db().enqueue(IntegerTestJob, 1);
    await expectEventually(() => seen).toHaveLength(1);
    await shop.db().deleteFrom('holdfast_job_members').execute();
    await expectEventually(() => seen).toEqual([1, expect.stringMatching(/lost its lease|taken over/), 1]);
  });

  it("does not commit a handler's transaction when its job has another owner", async () => {
    let runs = 0;
    const handle = async (_, { tx }) => {
      await recordJobPayloadHandler({ payload: ++runs }, { tx });
      if (runs === 1) await tx.updateTable('holdfast_jobs').set({ owner: 'other' }).execute();
    };
    const shop = await start({ handle });
    await shop.db().enqueue(IntegerTestJob, 1);
    await expectEventually(shop.seen).toEqual([2]);
  });

  it('runs jobs suspected of crashes one at a time, and dead-letters them if crashes repeat', async () => {
    let busy = 0;
    let peak = 0;
    const effect = async () => {
      peak = Math.max(peak, ++busy);
      await sleep(20).then(() => busy--);
    };
    const shop = await start({ effect });
    for (const interruptions of [1, 3]) {
      await shop.db().enqueueAll(IntegerTestJob, integerRange(3), { delayMs: hourMs });
      await orphan(shop, { interruptions });
      await shop.all.runJobs();
    }
    expect([peak, (await shop.queue()).dead]).toEqual([1, 3]);
    expect(shop.lines.at(-1)).toMatchObject({
      status: 'dead letter',
      error: expect.stringContaining('died'),
    });
  });

  it('runs a job that a script enqueued, and aborts it when an operator cancels it', async () => {
    const seen = [];
    const effect = async (_, { signal }) => seen.push('begun') && seen.push(await untilAborted(signal));
    const shop = await start({ effect });
    await enableEnqueuing(
      shop.db(),
      { service: 'shop', jobs: [IntegerTestJob] },
      nodeHost({ faultsAllowed: false }),
    );
    const id = await shop.db().enqueue(IntegerTestJob, 1);
    await expectEventually(() => seen).toHaveLength(1);
    await shop.operate('cancel', { id });
    await expectEventually(() => seen).toEqual(['begun', 'The job was cancelled or taken over.']);
  });

  it('lets an attempt finish when its instance stops', async () => {
    const seen = [];
    const shop = await start({
      effect: () => seen.push('begun') && sleep(600).then(() => seen.push('ended')),
    });
    await shop.db().enqueue(IntegerTestJob, 1);
    await expectEventually(() => seen).toContain('begun');
    await shop.all.stop('shop');
    await shop.add();
    await shop.all.runJobs();
    expect(seen).toEqual(['begun', 'ended']);
  });
}
