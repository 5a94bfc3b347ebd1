import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { InvalidationPublisher, type InvalidationPublisherEffect } from './publisher.ts';

const { leaseMs, subscribersMax } = limits;

/** Drives a publisher, and formats its effects as strings. By default no earlier lease is still valid. */
class Play {
  readonly publisher: InvalidationPublisher;
  readonly done: string[] = [];
  nowMs = 0;

  constructor(startedMs = -leaseMs) {
    this.publisher = new InvalidationPublisher(startedMs);
  }

  ask(from: string): string[] {
    return this.#told(this.publisher.step({ type: 'asked', from, askedMs: 5, nowMs: this.nowMs }));
  }

  confirm(from: string, number: number): string[] {
    return this.#told(this.publisher.step({ type: 'confirmed', from, number, nowMs: this.nowMs }));
  }

  publish(name: string, ...keys: string[]): string[] {
    const done = (): void => void this.done.push(name);
    return this.#told(this.publisher.step({ type: 'published', keys, done, nowMs: this.nowMs }));
  }

  leave(from: string): string[] {
    return this.#told(this.publisher.step({ type: 'left', from, nowMs: this.nowMs }));
  }

  wake(nowMs: number): string[] {
    this.nowMs = nowMs;
    return this.#told(this.publisher.step({ type: 'woken', nowMs }));
  }

  #told(effects: readonly InvalidationPublisherEffect[]): string[] {
    return effects.map((effect) => {
      if (effect.type === 'done') {
        effect.done();
        return `done ${this.done.at(-1)}`;
      }
      if (effect.type === 'grant') return `grant ${effect.to} ${effect.number}`;
      if (effect.type === 'tell') return `tell ${effect.to} ${effect.number} ${effect.keys.join()}`;
      return `${effect.type} ${effect.subscriber}`;
    });
  }
}

describe('a published invalidation', () => {
  it('completes immediately when no subscriber holds a lease', () => {
    expect(new Play().publish('x', 'a')).toEqual(['done x']);
  });

  it('completes when every lease holder has confirmed it', () => {
    const play = new Play();
    expect(play.ask('one')).toEqual(['grant one 0']);
    play.ask('two');
    expect(play.publish('x', 'a', 'b')).toEqual(['tell one 1 a,b', 'tell two 1 a,b']);
    expect(play.publish('y', 'c')).toEqual(['tell one 2 c', 'tell two 2 c']);
    expect(play.confirm('one', 2)).toEqual([]);
    expect(play.confirm('two', 1)).toEqual(['done x']);
    expect(play.confirm('two', 2)).toEqual(['done y']);
    expect(play.publisher.isIdle).toBe(true);
  });

  it('waits only for the lease held when it was published, not for renewals', () => {
    const play = new Play();
    play.ask('slow');
    play.nowMs = 400;
    play.publish('x', 'a');
    expect(play.publisher.dueMs).toBe(leaseMs);
    // The subscriber keeps renewing its lease, but never confirms.
    expect(play.ask('slow')).toEqual(['grant slow 1']);
    expect(play.wake(leaseMs - 1)).toEqual([]);
    expect(play.wake(leaseMs)).toEqual(['done x']);
    play.publish('y', 'a');
    expect(play.publisher.dueMs).toBe(400 + leaseMs);
  });

  it('waits for a disconnected subscriber, but not for one that has left', () => {
    const play = new Play();
    play.ask('lost');
    play.ask('gone');
    play.publisher.step({ type: 'down', from: 'lost' });
    expect(play.publish('x', 'a')).toEqual(['tell gone 1 a']);
    expect(play.leave('gone')).toEqual([]);
    expect(play.leave('nobody')).toEqual([]);
    expect(play.wake(leaseMs)).toEqual(['done x']);
    expect(play.publish('y', 'a')).toEqual(['lapsed lost', 'done y']);
  });

  it('waits for leases that the previous incarnation may have granted', () => {
    const play = new Play(0);
    expect(play.publish('x', 'a')).toEqual([]);
    expect(play.publisher.dueMs).toBe(leaseMs);
    expect(play.wake(leaseMs)).toEqual(['done x']);
  });

  it('waits only for earlier invalidations if it has no keys', () => {
    const play = new Play();
    play.ask('one');
    expect(play.publish('nothing')).toEqual(['done nothing']);
    play.publish('x', 'a');
    expect(play.publish('nothing more')).toEqual([]);
    expect(play.confirm('one', 1)).toEqual(['done x', 'done nothing more']);
  });

  it('ignores a confirmation of an invalidation that is not published yet', () => {
    const play = new Play();
    play.ask('one');
    play.confirm('one', 9);
    play.confirm('nobody', 0);
    expect(play.publish('x', 'a')).toEqual(['tell one 1 a']);
  });
});

describe('invalidation subscribers', () => {
  it('refuses subscribers beyond subscribersMax, until a lease expires', () => {
    const play = new Play();
    for (let index = 0; index < subscribersMax; index++) play.ask(`${index}`);
    expect(play.ask('late')).toEqual(['refused late']);
    expect(play.ask('0')).toEqual(['grant 0 0']);
    play.nowMs = leaseMs;
    expect(play.ask('late').at(-1)).toBe('grant late 0');
  });
});
