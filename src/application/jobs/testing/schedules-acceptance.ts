import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { expectEventually, integerRange, recordJobPayloadHandler, startJobService } from './stage.ts';

const hourMs = 3_600_000;
const handle = ({ dueAtMs }, context) => recordJobPayloadHandler({ payload: dueAtMs }, context);
const hourly = (more) => ({ schedules: { tick: { cron: '0 * * * *', handle, ...more } } });

/** Tests the guarantees of schedules on the given database (SQLite or PostgreSQL). */
export function defineScheduleAcceptanceTests(database): void {
  /**
   * Starts at half past the hour, with nothing due. `hours` returns the due times that have run, in hours.
   */
  async function start(options, instances = 1) {
    const shop = await startJobService(database, { jobs: {} });
    const zeroMs = Math.ceil(Date.now() / (24 * hourMs)) * 24 * hourMs;
    let aheadMs = 0;
    const moveTo = (hour) => {
      const byMs = zeroMs + hour * hourMs + 2 - Date.now() - aheadMs;
      aheadMs += byMs;
      shop.all.moveClock(byMs);
    };
    moveTo(0.5);
    await shop.all.stop('shop');
    for (const _ of integerRange(instances)) await shop.add(options);
    const runAt = async (...hours) => {
      for (const hour of hours) await shop.all.runJobs(moveTo(hour));
    };
    const hours = async () => (await shop.seen()).map((ms) => (ms - zeroMs) / hourMs);
    const nextHour = async () => ((await shop.queue()).nextMs - zeroMs) / hourMs;
    return { ...shop, moveTo, runAt, hours, nextHour };
  }
  describe('due times', () => dueTimes(start));
  describe('releases', () => releases(start));
  describe('a clock that goes back', () => clockGoingBack(start));
  describe('a schedule that a clock has left a day ahead', () => resuming(start));
}

function dueTimes(start): void {
  it('fires each due time once across three instances, and once more on request', async () => {
    const shop = await start(hourly(), 3);
    await shop.runAt(0.9, 1, 2, 3, 3.5);
    expect(await shop.hours()).toEqual([1, 2, 3]);
    const row = await shop.db().selectFrom('holdfast_job_queues').selectAll().executeTakeFirst();
    expect(row.fired).toBe((await shop.seen()).at(-1));
    await shop.operate('run', { name: 'tick' });
    await expectEventually(shop.hours).toEqual([1, 2, 3, expect.closeTo(3.5, 1)]);
  });

  it.each([
    [undefined, [3, 4]],
    ['all', [1, 2, 3, 4]],
    ['none', [4]],
  ])('after downtime, a schedule with catchUp %s runs %j', async (catchUp, hours) => {
    const options = hourly({ cron: undefined, everyMs: hourMs, catchUp });
    const shop = await start(options);
    await shop.all.stop('shop');
    shop.moveTo(3.5);
    await shop.add(options);
    await shop.runAt(3.6, 4);
    expect(await shop.hours()).toEqual(hours);
  });

  it.each([
    [undefined, { running: 1, due: 1 }, 2],
    ['skip', { running: 1, due: 0 }, 1],
    ['allow', { running: 2, due: 0 }, 2],
  ])(
    'a schedule with overlap %s has the job counts %j during a long run',
    async (overlap, counts, total) => {
      const gate = Promise.withResolvers();
      let runs = 0;
      const shop = await start(
        hourly({ handle: undefined, effect: () => ++runs && gate.promise, overlap }),
      );
      for (const hour of [1, 2]) {
        const { nextMs } = await shop.queue();
        shop.moveTo(hour);
        await shop.operate('poll', {});
        await expectEventually(shop.queue).toMatchObject({
          nextMs: nextMs + hourMs,
          ...(hour === 1 ? { running: 1 } : counts),
        });
      }
      gate.resolve();
      await shop.all.runJobs();
      expect([runs, shop.lines.length]).toEqual([total, 2 - total]);
    },
  );
}

function releases(start): void {
  it("uses the newest instance's schedule, and an older instance's once the newest is gone", async () => {
    const shop = await start(hourly());
    await shop.add(hourly({ cron: '15 * * * *' }));
    await shop.runAt(1);
    // The newer instance clears the `contested` mark before its own schedule is due.
    const rows = shop.db().selectFrom('holdfast_job_queues').select(['schedule', 'contested']);
    await expectEventually(() => rows.execute()).toEqual([
      { schedule: '15 * * * * (UTC)', contested: null },
    ]);
    await shop.runAt(1.25);
    expect(await shop.hours()).toEqual([1.25]);
    await shop.all.stop('shop');
    await shop.add(hourly());
    await shop.db().updateTable('holdfast_job_queues').set({ schedule: 'rolled back' }).execute();
    await shop.runAt(2.1);
    expect([await shop.hours(), (await shop.queue()).schedule]).toEqual([[1.25, 2], '0 * * * * (UTC)']);
  });

  it('restores its schedule within seconds after a release with a less frequent one stops', async () => {
    const shop = await start(hourly());
    const yearMs = Date.now() + 365 * 24 * hourMs;
    await shop.db().updateTable('holdfast_job_queues').set({ schedule: 'yearly', next: yearMs }).execute();
    shop.moveTo(1);
    await expectEventually(shop.hours).toEqual([1]);
  });

  it('does not repeat a due time that a release with another schedule has fired', async () => {
    const shop = await start(hourly());
    await shop.all.stop('shop');
    await shop.add({ jobs: {} });
    shop.moveTo(0.999);
    // Simulates an instance whose clock is 4 s ahead, and that has therefore already fired the schedule.
    const { next } = await shop.db().selectFrom('holdfast_job_queues').select('next').executeTakeFirst();
    await shop
      .db()
      .updateTable('holdfast_job_queues')
      .set({ fired: next, next: next + hourMs })
      .execute();
    await shop.all.stop('shop');
    await shop.add(hourly({ cron: '0,30 * * * *' }));
    await shop.runAt(1.001, 1.5);
    expect(await shop.hours()).toEqual([1.5]);
  });

  it('stops a schedule that was removed, and refuses to start with a bad expression', async () => {
    const shop = await start(hourly());
    await shop.all.stop('shop');
    await expect(shop.add(hourly({ cron: '61 * * * *' }))).rejects.toThrow('tick cannot use "61 * * * *"');
    await shop.add({ schedules: {} });
    await shop.runAt(1);
    expect([await shop.hours(), await shop.queue()]).toEqual([[], undefined]);
  });
}

function setClockBack(hours) {
  const { now } = Date;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() - hours * hourMs);
  onTestFinished(() => clock.mockRestore());
  return clock;
}

const clockWarningsOf = ({ lines }) =>
  lines.filter(({ status }) => status === 'schedule waits for the clock');

function clockGoingBack(start): void {
  it.each([
    ['the same schedule', '0 * * * *', [1, 2]],
    ['a changed schedule', '0,30 * * * *', [1, 1.5, 2]],
  ])('runs no due time of %s twice after a small step back', async (_, cron, hours) => {
    const shop = await start(hourly());
    await shop.runAt(1);
    await shop.all.stop('shop');
    setClockBack(0.9);
    await shop.add(hourly({ cron }));

    await shop.runAt(0.5, 1, 1.5, 2);
    expect(await shop.hours()).toEqual(hours);
  });

  it('repeats nothing, and continues by itself, if the clock is a day behind for a while', async () => {
    const options = hourly({ catchUp: 'all' });
    const shop = await start(options);
    await shop.runAt(1, 2);
    await shop.all.stop('shop');
    const wrongClock = setClockBack(24);
    await shop.add(options);
    await shop.runAt(-21);
    expect(await shop.queue()).toMatchObject({ isWaitingForClock: true });

    wrongClock.mockRestore();
    await shop.runAt(3.5);
    expect(await shop.hours()).toEqual([1, 2, 3]);
    expect(await shop.queue()).not.toHaveProperty('isWaitingForClock');
  });

  it('does not warn of a clock that is a few seconds behind', async () => {
    const shop = await start(hourly());
    await shop.runAt(1);
    await shop.all.stop('shop');
    setClockBack(0.01);
    await shop.add(hourly());

    expect(await shop.queue()).not.toHaveProperty('isWaitingForClock');
    expect(clockWarningsOf(shop)).toEqual([]);
  });
}

function resuming(start): void {
  it.each([
    ['keeps running', false],
    ['is restarted', true],
  ])('waits and warns until it is resumed, if the service %s', async (_, restarts) => {
    const shop = await start(hourly());
    await shop.runAt(25.5);
    if (restarts) await shop.all.stop('shop');
    setClockBack(24);
    if (restarts) await shop.add(hourly());

    await shop.runAt(2.5);
    await expectEventually(() => clockWarningsOf(shop)).toMatchObject([
      { error: expect.stringContaining('holdfast jobs resume shop tick') },
    ]);
    expect([await shop.hours(), await shop.nextHour()]).toEqual([[25], 26]);

    await shop.operate('resume', { name: 'tick' });
    await shop.runAt(3, 4);
    expect(await shop.hours()).toEqual([25, 3, 4]);
  });

  it('continues at an instance that did not get the request', async () => {
    const shop = await start(hourly());
    await shop.all.stop('shop');
    setClockBack(24);
    await shop.add(hourly());

    // This is what `resume` stores at another instance.
    const next = (await shop.queue()).nextMs - 24 * hourMs;
    await shop.db().updateTable('holdfast_job_queues').set({ next }).execute();
    await shop.runAt(-23);
    expect(await shop.hours()).toEqual([-23]);
  });

  it("runs a schedule with catchUp 'none', if its instance started while the clock was ahead", async () => {
    const shop = await start(hourly({ catchUp: 'none' }));
    setClockBack(24);
    await shop.runAt(-23.4);

    await shop.operate('resume', { name: 'tick' });
    await shop.runAt(-23, -22);
    expect(await shop.hours()).toEqual([-23, -22]);
  });

  it('refuses to resume a schedule that does not wait, or does not exist', async () => {
    const shop = await start(hourly());
    const errorOf = async (name) => (await shop.operate('resume', { name })).text();

    expect(await errorOf('tick')).toContain('The schedule tick is not waiting for the clock.');
    expect(await errorOf('tock')).toContain('shop has no schedule tock.');
  });
}
