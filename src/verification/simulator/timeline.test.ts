import { describe, expect, it } from 'vitest';
import { Prng } from '../../foundation/std/index.ts';
import { ScheduledEventOwner, VirtualTimeline } from './timeline.ts';

function runAll(timeline: VirtualTimeline): void {
  while (timeline.step(Number.POSITIVE_INFINITY));
}

describe('Timeline', () => {
  it('runs events in order of time, then of creation', () => {
    const timeline = new VirtualTimeline();
    const life = new ScheduledEventOwner();
    const prng = new Prng(3);
    const made: { readonly timeUs: number; readonly index: number }[] = [];
    const ran: { readonly timeUs: number; readonly index: number }[] = [];
    for (let index = 0; index < 2000; index++) {
      const event = { timeUs: prng.below(50), index };
      made.push(event);
      timeline.at(life, event.timeUs, () => {
        expect(timeline.nowUs).toBe(event.timeUs);
        ran.push(event);
      });
    }
    runAll(timeline);
    expect(ran).toEqual(made.sort((a, b) => a.timeUs - b.timeUs || a.index - b.index));
  });

  it('runs an event scheduled for now after those already due at this time', () => {
    const timeline = new VirtualTimeline();
    const life = new ScheduledEventOwner();
    const ran: string[] = [];
    timeline.at(life, 5, () => {
      ran.push('first');
      timeline.at(life, 0, () => ran.push('made now'));
    });
    timeline.at(life, 5, () => ran.push('second'));
    timeline.at(life, 6, () => ran.push('later'));
    runAll(timeline);
    expect(ran).toEqual(['first', 'second', 'made now', 'later']);
  });

  it('advances time only to the limit when no event is due by then', () => {
    const timeline = new VirtualTimeline();
    const life = new ScheduledEventOwner();
    let ran = 0;
    timeline.at(life, 10, () => ran++);
    expect(timeline.step(9)).toBe(false);
    expect([timeline.nowUs, ran]).toEqual([9, 0]);
    expect(timeline.step(10)).toBe(true);
    expect(timeline.step(Number.POSITIVE_INFINITY)).toBe(false);
    expect([timeline.nowUs, ran]).toEqual([10, 1]);
  });

  it('neither runs a cancelled event nor advances time to it', () => {
    const timeline = new VirtualTimeline();
    const life = new ScheduledEventOwner();
    const event = timeline.at(life, 10, () => expect.unreachable());
    event.cancel();
    event.cancel();
    expect(timeline.step(Number.POSITIVE_INFINITY)).toBe(false);
    expect(timeline.nowUs).toBe(0);
  });

  it('runs only the live events among tens of thousands of cancelled ones', () => {
    const timeline = new VirtualTimeline();
    const life = new ScheduledEventOwner();
    let ran = 0;
    for (let index = 0; index < 50_000; index++) {
      const event = timeline.at(life, 1 + (index % 100), () => ran++);
      if (index % 10 !== 0) event.cancel();
    }
    runAll(timeline);
    expect(ran).toBe(5000);
  });

  it('drops the events of a lifetime that has ended', () => {
    const timeline = new VirtualTimeline();
    const ends = new ScheduledEventOwner();
    const goesOn = new ScheduledEventOwner();
    const ran: string[] = [];
    timeline.at(ends, 1, () => {
      ran.push('last');
      timeline.at(ends, 0, () => ran.push('never'));
      ends.end();
    });
    timeline.at(ends, 2, () => ran.push('never'));
    timeline.at(goesOn, 3, () => ran.push('other'));
    runAll(timeline);
    expect(ran).toEqual(['last', 'other']);
  });

  it('holds the events of a paused lifetime, and runs them in order on resume', () => {
    const timeline = new VirtualTimeline();
    const sleeper = new ScheduledEventOwner();
    const world = new ScheduledEventOwner();
    const ran: string[] = [];
    sleeper.pause();
    for (const name of ['a', 'b', 'c']) {
      timeline.at(sleeper, name.charCodeAt(0), () => ran.push(`${name} at ${timeline.nowUs}`));
    }
    timeline.at(world, 500, () => {
      ran.push('resume');
      timeline.resume(sleeper);
    });
    runAll(timeline);
    expect(ran).toEqual(['resume', 'a at 500', 'b at 500', 'c at 500']);
  });

  it('throws when a program spins without letting time pass', () => {
    const timeline = new VirtualTimeline();
    const life = new ScheduledEventOwner();
    const spin = (): void => {
      timeline.at(life, 0, spin);
    };
    spin();
    expect(() => runAll(timeline)).toThrow('spins');
  });
});
