import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { Publisher, type PublisherEffect } from './publisher.ts';

const { leaseMs, subscribersMax } = limits;

/** A publisher and what it does, in short. Unless it starts just now, nobody holds a former lease. */
class Play {
  readonly publisher: Publisher;
  readonly done: string[] = [];
  nowMs = 0;

  constructor(startedMs = -leaseMs) {
    this.publisher = new Publisher(startedMs);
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

  #told(effects: readonly PublisherEffect[]): string[] {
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

describe('what is published', () => {
  it('is done at once when nobody has a lease', () => {
    expect(new Play().publish('x', 'a')).toEqual(['done x']);
  });

  it('is done when every holder of a lease has confirmed it', () => {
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

  it('waits for no lease longer than it had to run then', () => {
    const play = new Play();
    play.ask('slow');
    play.nowMs = 400;
    play.publish('x', 'a');
    expect(play.publisher.dueMs).toBe(leaseMs);
    // It asks on and on, and confirms nothing.
    expect(play.ask('slow')).toEqual(['grant slow 1']);
    expect(play.wake(leaseMs - 1)).toEqual([]);
    expect(play.wake(leaseMs)).toEqual(['done x']);
    play.publish('y', 'a');
    expect(play.publisher.dueMs).toBe(400 + leaseMs);
  });

  it('waits for who was cut off, but not for who has said that it left', () => {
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

  it('waits for leases that a former life may have granted', () => {
    const play = new Play(0);
    expect(play.publish('x', 'a')).toEqual([]);
    expect(play.publisher.dueMs).toBe(leaseMs);
    expect(play.wake(leaseMs)).toEqual(['done x']);
  });

  it('may be nothing but the wish to wait for what was published before', () => {
    const play = new Play();
    play.ask('one');
    expect(play.publish('nothing')).toEqual(['done nothing']);
    play.publish('x', 'a');
    expect(play.publish('nothing more')).toEqual([]);
    expect(play.confirm('one', 1)).toEqual(['done x', 'done nothing more']);
  });

  it('is not confirmed by who confirms what is still to come', () => {
    const play = new Play();
    play.ask('one');
    play.confirm('one', 9);
    play.confirm('nobody', 0);
    expect(play.publish('x', 'a')).toEqual(['tell one 1 a']);
  });
});

describe('subscribers', () => {
  it('are no more than their bound, and make room once their lease has run out', () => {
    const play = new Play();
    for (let index = 0; index < subscribersMax; index++) play.ask(`${index}`);
    expect(play.ask('late')).toEqual(['refused late']);
    expect(play.ask('0')).toEqual(['grant 0 0']);
    play.nowMs = leaseMs;
    expect(play.ask('late').at(-1)).toBe('grant late 0');
  });
});
