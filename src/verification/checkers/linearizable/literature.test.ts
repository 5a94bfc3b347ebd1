import { describe, expect, it } from 'vitest';
import { checkLinearizable } from './check.ts';
import { registerModel } from './models/register.ts';
import { ticketModel } from './models/tickets.ts';
import {
  parseAsciiHistoryDiagram,
  parseAtomicRegisterOperation,
  parseQueueOperation,
  parseTicketCounterOperation,
} from './testing/drawn.ts';
import { queueModel } from './testing/queue.ts';

const right = 'linearizable';
const wrong = 'not-linearizable';

describe("a queue, after Herlihy and Wing's first examples (1990)", () => {
  it.each([
    [
      'overlapping enqueues take effect in either order',
      right,
      `
      a: |enqueue x|              |dequeue y|
      b:     |enqueue y|  |dequeue x|    |enqueue z|`,
    ],
    [
      'dequeues may not overtake an earlier enqueue',
      wrong,
      `
      a: |enqueue x|              |dequeue y|
      b:             |enqueue y|`,
    ],
    [
      'a dequeue may see an enqueue that has not returned',
      right,
      `
      a: |enqueue x ...
      b:      |dequeue x|`,
    ],
    [
      'an item may not be dequeued twice',
      wrong,
      `
      a: |enqueue x|           |dequeue y|
      b:     |enqueue y|   |dequeue y|`,
    ],
  ])('%s', (_, type, picture) => {
    expect(checkLinearizable(queueModel, parseAsciiHistoryDiagram(picture, parseQueueOperation)).type).toBe(
      type,
    );
  });
});

describe('a register', () => {
  it.each([
    ['an empty history', right, ''],
    [
      'reads during a write return the old value, then the new one',
      right,
      `
      a: |write 1||      write 2             |
      b:             |read 1|  |read 2|`,
    ],
    [
      'reads during a write return the new value, then the old one',
      wrong,
      `
      a: |write 1||      write 2             |
      b:             |read 2|  |read 1|`,
    ],
    [
      'two clients see two writes in different order',
      wrong,
      `
      a: |write 1|   |read 1|   |read 2|
      b: |write 2|   |read 2|   |read 1|`,
    ],
    [
      'a stale read',
      wrong,
      `
      a: |write 1|   |write 2|
      b:                        |read 1|`,
    ],
    [
      'a read of a value that was never written',
      wrong,
      `
      a: |write 1|
      b:            |read 2|`,
    ],
    [
      'a read of a value that is written only later',
      wrong,
      `
      a:            |write 1|
      b: |read 1|`,
    ],
    [
      'a lost update: two swaps of one value',
      wrong,
      `
      a: |write 1|   |cas 1 2 done|
      b:             |cas 1 3 done|`,
    ],
    [
      'a swap that is refused because another came first',
      right,
      `
      a: |write 1|   |cas 1 2 done|
      b:             |cas 1 3 refused|`,
    ],
    [
      'a call at the moment of a return overlaps it',
      right,
      `
      a: |write 1|
      b:         |read nothing|`,
    ],
  ])('gets the right verdict: %s', (_, type, picture) => {
    expect(
      checkLinearizable(registerModel(), parseAsciiHistoryDiagram(picture, parseAtomicRegisterOperation))
        .type,
    ).toBe(type);
  });
});

describe('an operation without a response', () => {
  it.each([
    [
      'explains a read',
      right,
      `
      a: |write 1|   |write 2 ...
      b:                           |read 2|`,
    ],
    [
      'may never take effect',
      right,
      `
      a: |write 1|   |write 2 ...
      b:                           |read 1|`,
    ],
    [
      'may take effect after later operations of its own client',
      right,
      `
      a: |write 2 ...
      a:               |write 1|  |read 1|   |read 2|`,
    ],
    [
      'takes effect once',
      wrong,
      `
      a: |write 2 ...
      a:               |write 1|  |read 2|   |write 1|   |read 2|`,
    ],
    [
      'does not take effect before its call',
      wrong,
      `
      a:            |write 1 ...
      b: |read 1|`,
    ],
    [
      'may be a swap that another read shows',
      right,
      `
      a: |write 1|   |cas 1 2 ...
      b:                           |cas 2 3 done|`,
    ],
  ])('%s', (_, type, picture) => {
    expect(
      checkLinearizable(registerModel(), parseAsciiHistoryDiagram(picture, parseAtomicRegisterOperation))
        .type,
    ).toBe(type);
  });
});

describe('numbered tickets', () => {
  it.each([
    ['may follow real time', right, 'a: |order 0|   |order 1|\nb:      |order 2|'],
    ['may be in any order for concurrent calls', right, 'a: |order 1|\nb:   |order 0|'],
    ['may not contradict real time', wrong, 'a: |order 1|\nb:            |order 0|'],
    ['may not repeat', wrong, 'a: |order 0|\nb:   |order 0|'],
    ['may not have a gap', wrong, 'a: |order 0|\nb:   |order 2|'],
    [
      'may have a gap that a lost response explains',
      right,
      'a: |order 0|  |order ...\nb:                 |order 2|',
    ],
    ['may have refusals in between', right, 'a: |order 0|  |order refused|  |order 1|'],
  ])('%s', (_, type, picture) => {
    expect(
      checkLinearizable(ticketModel(), parseAsciiHistoryDiagram(picture, parseTicketCounterOperation)).type,
    ).toBe(type);
  });
});
