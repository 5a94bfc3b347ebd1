import { describe, expect, it } from 'vitest';
import type { Clock } from '../clock.ts';
import { type MakeStage, type Stage, withTestEnvironment } from './stage.ts';

export interface ClockStage extends Stage {
  readonly clock: Clock;
}

/** Registers the tests that every `Clock` must pass. */
export function clockAcceptance(name: string, make: MakeStage<ClockStage>): void {
  describe(`Clock: ${name}`, () => {
    it('advances monotonic time and never goes back', withTestEnvironment(make, neverGoesBack));
    it('reports a plausible wall time that advances', withTestEnvironment(make, showsWallTime));
    it('fires a timer once, after setTimer has returned', withTestEnvironment(make, firesOnceLater));
    it('never fires early', withTestEnvironment(make, neverFiresEarly));
    it('fires timers in the order they are due', withTestEnvironment(make, firesInDueOrder));
    it(
      'fires timers of the same moment in the order they were set',
      withTestEnvironment(make, keepsOrderOfSetting),
    );
    it('does not fire a cancelled timer', withTestEnvironment(make, cancelledDoesNotFire));
    it('lets a timer cancel another that is due', withTestEnvironment(make, cancelsAmongDue));
    it(
      'tolerates cancel after firing, twice, and inside the callback',
      withTestEnvironment(make, cancelIsHarmless),
    );
    it('treats a negative delay as zero', withTestEnvironment(make, negativeIsZero));
    it('does not fire a timer with a huge or infinite delay early', withTestEnvironment(make, farIsNotNow));
    it('lets a timer set the next one', withTestEnvironment(make, chains));
    it(
      'fires only the live timer among thousands of cancelled ones',
      withTestEnvironment(make, manyCancelled),
    );
  });
}

async function neverGoesBack({ clock, until }: ClockStage): Promise<void> {
  const startMs = clock.nowMs();
  let lastMs = startMs;
  for (let read = 0; read < 1000; read++) {
    const nowMs = clock.nowMs();
    expect(nowMs).toBeGreaterThanOrEqual(lastMs);
    lastMs = nowMs;
  }
  let fired = false;
  clock.setTimer(5, () => {
    fired = true;
  });
  await until(() => fired, 'the timer fires');
  expect(clock.nowMs()).toBeGreaterThanOrEqual(startMs + 5);
}

async function showsWallTime({ clock, until }: ClockStage): Promise<void> {
  const startMs = clock.wallMs();
  expect(startMs).toBeGreaterThan(Date.UTC(2020, 0, 1));
  expect(startMs).toBeLessThan(Date.UTC(2100, 0, 1));
  let fired = false;
  clock.setTimer(50, () => {
    fired = true;
  });
  await until(() => fired, 'the timer fires');
  // The wall clock may be adjusted during the test, so the bound is loose.
  expect(clock.wallMs() - startMs).toBeGreaterThan(25);
}

async function firesOnceLater({ clock, until }: ClockStage): Promise<void> {
  let fired = 0;
  let returned = false;
  for (const delayMs of [0, 1, 3]) {
    returned = false;
    clock.setTimer(delayMs, () => {
      expect(returned).toBe(true);
      fired++;
    });
    expect(fired).toBe(0);
  }
  returned = true;
  let over = false;
  clock.setTimer(20, () => {
    over = true;
  });
  await until(() => over, 'all timers fire');
  expect(fired).toBe(3);
}

async function neverFiresEarly({ clock, until }: ClockStage): Promise<void> {
  const early: string[] = [];
  let open = 0;
  for (let index = 0; index < 300; index++) {
    const delayMs = (index * 7.37) % 40;
    const setMs = clock.nowMs();
    open++;
    clock.setTimer(delayMs, () => {
      const tookMs = clock.nowMs() - setMs;
      if (tookMs < delayMs) early.push(`${delayMs} ms fired after ${tookMs} ms`);
      open--;
    });
  }
  await until(() => open === 0, 'all timers fire');
  expect(early).toEqual([]);
}

async function firesInDueOrder({ clock, until }: ClockStage): Promise<void> {
  const fired: { readonly soonestMs: number; readonly latestMs: number }[] = [];
  const delaysMs = [12.5, 3.25, 30, 3, 12, 0.5, 22.75, 1, 12.25, 29.5];
  for (const delayMs of delaysMs) {
    // The due time lies between these two nearly equal bounds.
    const due = { soonestMs: clock.nowMs() + delayMs, latestMs: 0 };
    clock.setTimer(delayMs, () => fired.push(due));
    due.latestMs = clock.nowMs() + delayMs;
  }
  await until(() => fired.length === delaysMs.length, 'all timers fire');
  for (let index = 1; index < fired.length; index++) {
    const soonestMs = fired[index - 1]?.soonestMs ?? Number.NaN;
    expect(soonestMs).toBeLessThanOrEqual(fired[index]?.latestMs ?? Number.NaN);
  }
}

async function keepsOrderOfSetting({ clock, until }: ClockStage): Promise<void> {
  const fired: number[] = [];
  for (let index = 0; index < 500; index++) clock.setTimer(5, () => fired.push(index));
  await until(() => fired.length === 500, 'all timers fire');
  expect(fired).toEqual(Array.from({ length: 500 }, (_, index) => index));
}

async function cancelledDoesNotFire({ clock, until }: ClockStage): Promise<void> {
  const fired: string[] = [];
  const cancelled = clock.setTimer(3, () => fired.push('cancelled'));
  clock.setTimer(2, () => fired.push('before'));
  clock.setTimer(15, () => fired.push('after'));
  cancelled.cancel();
  await until(() => fired.includes('after'), 'the last timer fires');
  expect(fired).toEqual(['before', 'after']);
}

async function cancelsAmongDue({ clock, until }: ClockStage): Promise<void> {
  const fired: string[] = [];
  clock.setTimer(2, () => {
    fired.push('first');
    second.cancel();
  });
  const second = clock.setTimer(2, () => fired.push('second'));
  clock.setTimer(10, () => fired.push('last'));
  await until(() => fired.includes('last'), 'the last timer fires');
  expect(fired).toEqual(['first', 'last']);
}

async function cancelIsHarmless({ clock, until }: ClockStage): Promise<void> {
  let fired = 0;
  const timer = clock.setTimer(1, () => {
    fired++;
    timer.cancel();
  });
  await until(() => fired === 1, 'the timer fires');
  timer.cancel();
  timer.cancel();
  clock.setTimer(1, () => fired++);
  await until(() => fired === 2, 'another timer fires');
  expect(fired).toBe(2);
}

async function negativeIsZero({ clock, until }: ClockStage): Promise<void> {
  let fired = 0;
  for (const delayMs of [-1, -1e12, Number.NEGATIVE_INFINITY, Number.NaN, -0]) {
    clock.setTimer(delayMs, () => fired++);
  }
  expect(fired).toBe(0);
  await until(() => fired === 5, 'all fire');
}

async function farIsNotNow({ clock, until }: ClockStage): Promise<void> {
  const fired: string[] = [];
  const monthMs = 30 * 24 * 3600 * 1000;
  const far = [monthMs, 2 ** 31, 2 ** 32 + 5, Number.POSITIVE_INFINITY].map((delayMs) =>
    clock.setTimer(delayMs, () => fired.push(`${delayMs}`)),
  );
  clock.setTimer(30, () => fired.push('soon'));
  await until(() => fired.length > 0, 'the near timer fires');
  expect(fired).toEqual(['soon']);
  for (const timer of far) timer.cancel();
}

async function chains({ clock, until }: ClockStage): Promise<void> {
  let left = 100;
  const next = (): void => {
    left--;
    if (left > 0) clock.setTimer(0, next);
  };
  clock.setTimer(0, next);
  await until(() => left === 0, 'the chain ends');
}

async function manyCancelled({ clock, until }: ClockStage): Promise<void> {
  const fired: string[] = [];
  for (let index = 0; index < 20_000; index++) {
    const timer = clock.setTimer(1000 + (index % 13), () => fired.push('cancelled'));
    if (index === 10_000) clock.setTimer(4, () => fired.push('kept'));
    timer.cancel();
  }
  await until(() => fired.length > 0, 'the kept timer fires');
  expect(fired).toEqual(['kept']);
}
