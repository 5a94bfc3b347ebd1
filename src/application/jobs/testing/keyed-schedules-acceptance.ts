import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { PermanentError } from '../../background/index.ts';
import { defineJob } from '../index.ts';
import { expectEventually, integerRange, startJobService } from './stage.ts';

const hourMs = 3_600_000;
const Digest = defineJob('digest', z.object({ org: z.string(), text: z.string().optional() }), {
  group: ({ org }) => org,
  keepMs: 100 * hourMs,
});

/** Tests the guarantees of the schedules that an application sets, on SQLite or PostgreSQL. */
export function defineKeyedScheduleAcceptanceTests(database): void {
  /** Starts at half past midnight. `runs` has each attempt as its organization, text and hour. */
  async function start({ during, instances = 1, ...handler } = {}) {
    const zeroMs = Math.ceil(Date.now() / (24 * hourMs)) * 24 * hourMs;
    const runs = [];
    const effect = async ({ payload: { org, text = '' }, dueAtMs, attempt }) => {
      const run = `${org}${text} ${(dueAtMs - zeroMs) / hourMs}`;
      runs.push(run);
      await during?.(run, attempt);
    };
    const options = { jobs: { digest: { on: Digest, effect, ...handler } } };
    const shop = await startJobService(database, options, instances);

    const moveTo = (hour) => shop.all.moveClock(new Date(zeroMs + hour * hourMs + 2));
    moveTo(0.5);
    const find = (org) => shop.db().findSchedule(Digest, org, { group: org });
    const nextHour = async (org) => ((await find(org)).nextMs - zeroMs) / hourMs;
    return {
      ...{ ...shop, options, runs, zeroMs, moveTo, find, nextHour },
      set: (org, more, db = shop.db()) =>
        db.schedule(Digest, { org }, { key: org, cron: '0 * * * *', ...more }),
      async runAt(...hours) {
        for (const hour of hours) {
          moveTo(hour);
          await shop.all.runJobs(60_000);
        }
      },
      /** Lets the schedule of `org` fire, without waiting for its run. */
      async fireAt(hour, org) {
        moveTo(hour);
        await shop.operate('poll', {});
        await expectEventually(() => nextHour(org)).toBe(hour + 1);
      },
    };
  }

  describe('setting keyed schedules', () => setting(start));
  describe('the groups of keyed schedules', () => groups(start));
  describe('the overlap of keyed schedules', () => overlap(start));
  describe('the ends of keyed schedules', () => ending(start));
  describe('keyed schedules after downtime', () => downtime(start));
  describe('keyed schedules for operators', () => operating(start));
}

function setting(start): void {
  it('fires each due time of each key once across three instances', async () => {
    const shop = await start({ instances: 3 });
    await shop.set('a');
    await shop.set('b', { cron: '0 4 * * *', timeZone: '+02:00' });
    await shop.set('c', { cron: undefined, everyMs: Temporal.Duration.from({ hours: 3 }) });
    await shop.runAt(0.9, 1, 2, 3);
    expect(shop.runs.sort()).toEqual(['a 1', 'a 2', 'a 3', 'b 2', 'c 3']);
  });

  it('commits and rolls back with the transaction, which sees its own schedule', async () => {
    const shop = await start();
    const rollBack = (work) =>
      expect(shop.transact((tx) => work(tx).then(() => Promise.reject(new Error('No.'))))).rejects.toThrow(
        'No.',
      );
    await rollBack((tx) => shop.set('a', {}, tx));
    expect(await shop.find('a')).toBeUndefined();

    const seen = await shop.transact((tx) => {
      void shop.set('a', {}, tx);
      return tx.findSchedule(Digest, 'a', { group: 'a' });
    });
    const timing = { cron: '0 * * * *', timeZone: 'UTC', catchUp: 'latest', overlap: 'wait' };
    expect(seen).toEqual({
      key: 'a',
      group: 'a',
      payload: { org: 'a' },
      nextMs: shop.zeroMs + hourMs,
      ...timing,
    });

    await rollBack((tx) => tx.unschedule(Digest, 'a'));
    expect(await shop.find('a')).toEqual(seen);
  });

  it('keeps a due time that has not fired when a schedule is set again or changed', async () => {
    const shop = await start();
    await Promise.all(['a', 'b', 'c', 'a'].map((org) => shop.set(org)));

    // The transaction locks the rows before they are due, so no worker fires them.
    await shop.transact(async (tx) => {
      for (const org of ['a', 'b', 'c']) await shop.set(org, {}, tx);
      shop.moveTo(1);
      await shop.set('a', {}, tx);
      await shop.set('b', { cron: '0 3 * * *' }, tx);
      await tx.schedule(Digest, { org: 'c', text: '!' }, { key: 'c', cron: '0 * * * *' });
    });
    await shop.runAt(1.1, 2, 3);
    expect(shop.runs.sort()).toEqual(['a 1', 'a 2', 'a 3', 'b 1', 'b 3', 'c 1', 'c! 2', 'c! 3']);
  });

  it('refuses a wrong timing with its reason, and lets the transaction go on', async () => {
    const shop = await start();
    const refusals = [
      [{ cron: 'mondays' }, 'five or six fields'],
      [{ cron: '61 * * * *' }, 'minute: 61'],
      [{ cron: '0 0 30 2 *' }, 'never due'],
      [{ cron: '* * 2 * 3 0L', timeZone: 'Europe/Berlin' }, 'never due'],
      [{ cron: '0 0 * * \0' }, 'cannot use'],
      [{ cron: `${'1,'.repeat(1_000)}1 * * * *` }, '1000 characters'],
      [{ cron: 8 }, 'needs either cron'],
      [{ cron: '0,30 0 8 1 1 *' }, 'more often than once a minute'],
      [{ cron: undefined, everyMs: 59_999 }, 'more often than once a minute'],
      [{ cron: undefined, everyMs: Temporal.Duration.from({ months: 1 }) }, 'vary in length'],
      [{ timeZone: 'Mars/Olympus' }, 'time zone'],
      [{ timeZone: 'BST' }, 'Europe/London'],
      [{ overlap: 'maybe' }, 'overlap of digest'],
    ];
    await shop.transact(async (tx) => {
      for (const [timing, reason] of refusals) {
        const refusal = { code: 'invalid_argument', message: expect.stringContaining(reason) };
        await expect(shop.set('a', timing, tx)).rejects.toMatchObject(refusal);
      }
      await shop.set('b', { cron: '30 * * * * *' }, tx);
      await shop.set('c', { cron: '0,30 0 8 1 1 *', allowSubMinute: true }, tx);
    });

    const { items, cursor } = await shop.db().listSchedules(Digest, { allGroups: true, limit: 1 });
    const rest = await shop.db().listSchedules(Digest, { allGroups: true, cursor });
    expect([...items, ...rest.items].map(({ key }) => key)).toEqual(['b', 'c']);
    await expect(shop.set('a', { timezone: 'UTC' })).rejects.toThrow('timeZone');
  });
}

function groups(start): void {
  it('refuses the key of another group, until that schedule is removed', async () => {
    const shop = await start();
    const shared = { key: 'weekly' };
    const sets = await Promise.allSettled([shop.set('a', shared), shop.set('b', shared), shop.set('c')]);
    expect(sets.map(({ reason }) => reason?.code)).toEqual([undefined, 'already_exists', undefined]);
    await shop.runAt(1);

    await shop.transact(async (tx) => {
      await expect(shop.set('b', shared, tx)).rejects.toThrow('include the group in the key');
      await tx.unschedule(Digest, 'weekly');
      await shop.set('b', shared, tx);
    });
    await shop.runAt(2);
    expect(shop.runs.sort()).toEqual(['a 1', 'b 2', 'c 1', 'c 2']);
  });

  it.each(['', 'former'])('lets only its owner set a schedule stored with the group "%s"', async (grp) => {
    const shop = await start();
    await shop.set('a');
    await shop.db().updateTable('holdfast_job_schedules').set({ grp }).execute();

    await expect(shop.set('b', { key: 'a' })).rejects.toMatchObject({ code: 'already_exists' });
    await shop.set('a');
    expect(await shop.find('a')).toMatchObject({ group: 'a' });
  });
}

function overlap(start): void {
  it.each([
    ['wait', ['a 1'], ['a 1', 'a 2', 'a 3']],
    ['skip', ['a 1'], ['a 1']],
    ['allow', ['a 1', 'a 2', 'a 3'], ['a 1', 'a 2', 'a 3']],
  ])('with %s, a long run holds up only its own key', async (overlap, meanwhile, atEnd) => {
    const gate = Promise.withResolvers();
    const shop = await start({ instances: 2, during: (run) => run === 'a 1' && gate.promise });
    const runsOf = (org) => shop.runs.filter((run) => run.startsWith(org));
    for (const org of ['a', 'b']) await shop.set(org, { overlap });

    for (const hour of [1, 2, 3]) {
      await shop.fireAt(hour, 'a');
      const doneOfB = () => shop.db().listJobs(Digest, { group: 'b', state: 'done' });
      await expectEventually(async () => (await doneOfB()).items.length).toBe(hour);
    }
    await expectEventually(() => runsOf('a').sort()).toEqual(meanwhile);

    gate.resolve();
    await shop.all.runJobs(60_000);
    expect(overlap === 'allow' ? runsOf('a').sort() : runsOf('a')).toEqual(atEnd);
  });

  it('lets a later run pass one that waits for a retry, but never runs both at once', async () => {
    const gate = Promise.withResolvers();
    const during = (run, attempt) => {
      if (run === 'a 1' && attempt === 1) throw new Error('Not yet.');
      return run === 'a 2' && gate.promise;
    };
    const shop = await start({ during, backoffMs: 1.25 * hourMs, backoffMsMax: 2 * hourMs });
    await shop.set('a');
    await shop.runAt(1);
    await shop.fireAt(2, 'a');
    await expectEventually(() => shop.runs).toEqual(['a 1', 'a 2']);

    shop.moveTo(2.5);
    const parked = shop.db().selectFrom('holdfast_jobs').select('attempts').where('is_parked', '=', 1);
    await expectEventually(() => parked.execute()).toEqual([{ attempts: 1 }]);
    expect(await shop.queue()).toMatchObject({ due: 1, running: 1, delayed: 0 });
    expect(shop.runs).toHaveLength(2);

    gate.resolve();
    await expectEventually(() => shop.runs).toEqual(['a 1', 'a 2', 'a 1']);
  });
}

function ending(start): void {
  it('claims no run after unschedule, and does not retry the running one', async () => {
    const gate = Promise.withResolvers();
    const shop = await start({ during: () => gate.promise, backoffMs: 1 });
    await shop.set('a');
    await shop.fireAt(1, 'a');
    await expectEventually(() => shop.runs).toEqual(['a 1']);
    await shop.fireAt(2, 'a');

    expect(await shop.transact((tx) => tx.unschedule(Digest, 'a'))).toBe(true);
    expect(await shop.db().unschedule(Digest, 'a')).toBe(false);
    gate.reject(new Error('Failed.'));
    await shop.runAt(3, 4);

    expect(shop.runs).toEqual(['a 1']);
    const { items } = await shop.db().listJobs(Digest, { group: 'a' });
    expect(items).toMatchObject(
      [1, 2].map((hour) => ({ state: 'cancelled', key: 'a', dueAtMs: shop.zeroMs + hour * hourMs })),
    );
  });

  it('goes on after a dead letter, and beside a schedule that it cannot read', async () => {
    const shop = await start({
      during: (run) => run === 'a 1' && Promise.reject(new PermanentError('No.')),
    });
    for (const org of ['a', 'b']) await shop.set(org);
    const timing = JSON.stringify({ cron: '0 * * * *', timeZone: 'Europe/Atlantis' });
    await shop.db().updateTable('holdfast_job_schedules').set({ timing }).where('key', '=', 'b').execute();

    await shop.fireAt(1, 'a');
    await expectEventually(shop.queue).toMatchObject({ dead: 1 });
    await shop.fireAt(2, 'a');
    await expectEventually(() => shop.runs).toEqual(['a 1', 'a 2']);
    expect(shop.lines).toContainEqual(
      expect.objectContaining({ key: 'b', error: expect.stringContaining('Atlantis') }),
    );
  });
}

function downtime(start): void {
  it('applies the catchUp of each schedule', async () => {
    const shop = await start();
    for (const catchUp of ['all', 'latest', 'none']) await shop.set(catchUp, { catchUp });
    await shop.all.stop('shop');
    shop.moveTo(3.5);
    await shop.add();
    await shop.runAt(3.6, 4);

    expect(shop.runs.filter((run) => run.startsWith('all'))).toEqual(['all 1', 'all 2', 'all 3', 'all 4']);
    expect(shop.runs.filter((run) => !run.startsWith('all')).sort()).toEqual([
      'latest 3',
      'latest 4',
      'none 4',
    ]);
  });

  it('does not count a due time as missed while the schedules due with it fire', async () => {
    // Each of the four batches is followed by 3.5 s, so the last one is over ten seconds late.
    const batches = new Set();
    const effect = ({ payload, enqueuedAtMs }) => {
      if (!batches.has(enqueuedAtMs)) shop.all.moveClock(3_500);
      batches.add(enqueuedAtMs);
      shop.runs.push(payload.org);
    };
    const shop = await start({ effect, instanceConcurrency: 1_000 });
    const orgs = integerRange(3_001).map(String);
    await Promise.all(orgs.map((org) => shop.set(org, { catchUp: 'none' })));

    await shop.runAt(1);
    expect(shop.runs.sort()).toEqual(orgs.sort());
  });
}

function operating(start): void {
  it('counts them, and finds one by its key', async () => {
    const shop = await start();
    for (const org of ['a&b', 'c']) await shop.set(org);
    const nextMs = shop.zeroMs + hourMs;
    expect((await shop.queue()).keyedSchedules).toEqual({ count: 2, nextMs });

    const find = (key) =>
      shop.send(`/_holdfast/jobs/schedule?${new URLSearchParams({ name: 'digest', key })}`);
    const found = { schedule: '0 * * * * (UTC)', nextMs, payload: { org: 'a&b' } };
    expect(await (await find('a&b')).json()).toMatchObject(found);
    expect((await find('d')).status).toBe(404);
  });

  it('waits for a clock that was ahead, until an operator resumes it', async () => {
    const shop = await start();
    await shop.set('a');
    expect((await shop.operate('resume', { name: 'digest' })).status).not.toBe(200);

    const fired = shop.zeroMs + 24 * hourMs;
    const ahead = { fired, computed: fired, next: fired + hourMs, wake: fired + hourMs };
    await shop.db().updateTable('holdfast_job_schedules').set(ahead).execute();
    await shop.set('a', { cron: '0 */2 * * *' });
    await shop.runAt(2);
    expect(shop.runs).toEqual([]);
    expect(await shop.queue()).toMatchObject({ isWaitingForClock: true });

    await shop.operate('resume', { name: 'digest' });
    await shop.runAt(4);
    expect(shop.runs).toEqual(['a 4']);
    expect((await shop.queue()).isWaitingForClock).toBeUndefined();
  });
}
