import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { withDates } from '../../../foundation/schema/index.ts';
import { PermanentError } from '../../background/index.ts';
import { defineJob } from '../index.ts';
import {
  expectEventually,
  IntegerTestJob,
  integerRange,
  recordJobPayloadHandler,
  startJobService,
} from './stage.ts';

const hourMs = 3_600_000;
const Export = defineJob('export', z.int(), {
  group: (n) => Math.floor(n / 100),
  result: withDates(z.object({ text: z.string(), at: z.date() })),
  keepMs: Temporal.Duration.from({ days: 1 }),
});
const result = { text: 'Any text: \0 \ud800 "', at: new Date(5) };

/** Tests kept outcomes and the application's reads of jobs, on SQLite or PostgreSQL. */
export function defineJobReadAcceptanceTests(database): void {
  async function start(handler) {
    const work = { on: IntegerTestJob, effect() {} };
    const shop = await startJobService(database, { jobs: { export: { on: Export, ...handler }, work } });
    const list = async (options) =>
      (await shop.db().listJobs(Export, options)).items.map(({ payload }) => payload);
    return { ...shop, list, find: (id, group = 0) => shop.db().findJob(Export, id, { group }) };
  }

  describe('kept outcomes', () => outcomes(start));
  describe('the removal of outcomes', () => removal(start));
  describe('lists of jobs', () => lists(start));
}

function outcomes(start): void {
  it('shows a job as waiting, as running with its progress, and as done with its result', async () => {
    const gate = Promise.withResolvers();
    const shop = await start({
      effect(_, { reportProgress }) {
        for (const done of integerRange(4)) reportProgress(done, 10);
        return gate.promise;
      },
    });
    const id = await shop
      .db()
      .enqueue(Export, 1, { delayMs: Temporal.Duration.from({ hours: 1 }), key: 'k' });
    expect(await shop.find(id)).toMatchObject({ id, state: 'waiting', payload: 1, group: '0', key: 'k' });

    shop.all.moveClock(Temporal.Duration.from({ minutes: 61 }));
    await expectEventually(() => shop.find(id)).toMatchObject({
      state: 'running',
      progress: { done: 3, total: 10 },
    });

    gate.resolve(result);
    await shop.all.runJobs();
    expect(await shop.find(id)).toMatchObject({ state: 'done', result, payload: 1, error: undefined });
  });

  it('commits the result of a handle with its writes, or neither', async () => {
    const shop = await start({
      attemptsMax: 1,
      handle: (job, context) =>
        recordJobPayloadHandler(job, context).then(() => (job.payload === 2 ? {} : result)),
    });
    const ids = await shop.db().enqueueAll(Export, [1, 2, 3]);
    await shop.all.runJobs();

    expect((await shop.seen()).sort()).toEqual([1, 3]);
    expect(await Promise.all(ids.map((id) => shop.find(id)))).toMatchObject([
      { state: 'done', result },
      { state: 'dead', error: expect.stringContaining('does not match its schema') },
      { state: 'done', result },
    ]);
  });

  it('does not run an effect again whose result cannot be stored', async () => {
    const throwing = {
      get text() {
        throw new Error('Unreadable \0.');
      },
    };
    const unstorable = [undefined, { ...result, text: 'x'.repeat(300_000) }, throwing];
    let runs = 0;
    const shop = await start({ backoffMs: 1, effect: ({ payload }) => ++runs && unstorable[payload] });
    const ids = await shop.db().enqueueAll(Export, [0, 1, 2]);
    await shop.all.runJobs();
    await shop.runAfter(hourMs);

    expect(runs).toBe(3);
    for (const job of await Promise.all(ids.map((id) => shop.find(id)))) {
      expect(job).toMatchObject({ state: 'done', error: expect.any(String) });
      expect(() => job.result).toThrow('was not stored');
    }
  });

  it('shows a job as cancelled, however that came about', async () => {
    const shop = await start({ effect: () => result });
    const later = (n, more) =>
      shop.db().enqueue(Export, n, { dueAtMs: new Date(8e12), key: `${n}`, ...more });
    const ids = [await later(1), await later(2), await later(3)];

    await shop.db().cancelJob(Export, '1');
    await later(2, { replace: true, dueAtMs: Temporal.Instant.fromEpochMilliseconds(8e12) });
    await shop.operate('cancel', { id: ids[2] });
    for (const id of ids) expect(await shop.find(id)).toMatchObject({ state: 'cancelled' });
    expect(await shop.list({ group: 0, state: 'waiting' })).toEqual([2]);
  });
}

function removal(start): void {
  it('reports as unknown what never was, is of another group, was not kept, or has expired', async () => {
    const shop = await start({ effect: () => result });
    const id = await shop.db().enqueue(Export, 1);
    const notKept = await shop.db().enqueue(IntegerTestJob, 1);
    await shop.all.runJobs();

    const unknown = { state: 'unknown' };
    for (const other of ['nothing', '\0', undefined, notKept])
      expect(await shop.find(other)).toEqual(unknown);
    expect(await shop.find(id, 1)).toEqual(unknown);
    expect(await shop.db().findJob(IntegerTestJob, notKept)).toEqual(unknown);

    shop.all.moveClock(23 * hourMs);
    expect((await shop.find(id)).state).toBe('done');
    shop.all.moveClock(hourMs);
    expect(await shop.find(id)).toEqual(unknown);
    expect(await shop.list({ group: 0 })).toEqual([]);

    await shop.add();
    await expectEventually(() =>
      shop.db().selectFrom('holdfast_job_outcomes').select('id').execute(),
    ).toEqual([]);
  });

  it('deletes the outcomes of one group, and leaves its waiting jobs', async () => {
    const shop = await start({
      effect: ({ payload }) => (payload % 2 ? result : Promise.reject(new PermanentError('No.'))),
    });
    await shop.db().enqueueAll(Export, [1, 2, 101, 102]);
    await shop.db().enqueue(Export, 3, { delayMs: hourMs });
    await shop.all.runJobs();

    await expect(shop.db().deleteJobOutcomes(Export)).rejects.toThrow('allGroups');
    expect(await shop.transact((tx) => tx.deleteJobOutcomes(Export, { group: 0 }))).toBe(2);
    expect(await shop.list({ allGroups: true })).toEqual([3, 101, 102]);
  });
}

function lists(start): void {
  it('pages through each group and state, in both directions', async () => {
    const shop = await start({
      effect: ({ payload }) => (payload % 2 ? result : Promise.reject(new PermanentError('No.'))),
    });
    await shop.db().enqueueAll(Export, [...integerRange(5), ...integerRange(3, 100)]);
    await shop.db().enqueueAll(Export, [5, 6, 103], { delayMs: hourMs });
    await shop.all.runJobs();

    const all = async (options, cursor) => {
      const page = await shop.db().listJobs(Export, { ...options, limit: 2, cursor });
      expect(page.items).not.toEqual([]);
      const payloads = page.items.map(({ payload }) => payload);
      return page.cursor === undefined ? payloads : [...payloads, ...(await all(options, page.cursor))];
    };
    expect(await all({ group: 0 })).toEqual(integerRange(7));
    expect(await all({ group: '1', reverse: true })).toEqual([103, 102, 101, 100]);
    expect(await all({ group: 0, state: 'done' })).toEqual([1, 3]);
    expect(await all({ allGroups: true, state: 'dead' })).toEqual([0, 2, 4, 100, 102]);
    expect(await all({ allGroups: true, state: 'waiting', reverse: true })).toEqual([103, 6, 5]);

    // The cursor of another group does not lead into that group.
    const { cursor } = await shop.db().listJobs(Export, { group: 0, limit: 1 });
    expect(await shop.list({ group: 1, cursor })).toEqual([100, 101, 102, 103]);
  });

  it('refuses a read that names no group, and bad arguments of a client', async () => {
    const shop = await start({ effect: () => result });
    const db = shop.db();
    for (const scope of [
      undefined,
      { group: undefined },
      { allGroups: false },
      { group: null },
      { group: '' },
    ]) {
      const reads = [
        db.findJob(Export, 'x', scope),
        db.findSchedule(Export, 'x', scope),
        db.listJobs(Export, scope),
        db.listSchedules(Export, scope),
      ];
      for (const { reason } of await Promise.allSettled(reads))
        expect(reason).toMatchObject({ code: 'internal' });
    }
    await expect(db.listJobs(IntegerTestJob, { group: 1 })).rejects.toThrow('has no groups');

    const forged = (position) => Buffer.from(JSON.stringify(position)).toString('base64url');
    for (const bad of [
      { cursor: '!' },
      { cursor: forged(['0', 0, 'x', 'y']) },
      { cursor: forged(['0', 2 ** 31, 0, 'y']) },
      { limit: 0 },
      { limit: 1_001 },
      { state: 'gone' },
    ])
      await expect(shop.list({ group: 0, ...bad })).rejects.toMatchObject({ code: 'invalid_argument' });
  });

  it('lists a job whose payload no longer matches its schema', async () => {
    const shop = await start({ effect: () => result });
    await shop.db().enqueue(Export, 1, { delayMs: hourMs });
    await shop.db().updateTable('holdfast_jobs').set({ payload: '"text"' }).execute();

    const [job] = (await shop.db().listJobs(Export, { group: 0 })).items;
    expect(job.state).toBe('waiting');
    expect(() => job.payload).toThrow('does not match');
  });
}
