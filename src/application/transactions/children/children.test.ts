import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { newSqlite } from '../../../storage/database/testing/index.ts';
import { defineSaga } from '../index.ts';
import { openTransactionFixture } from '../testing/stage.ts';
import { defineChildSagaTests } from './testing/acceptance.ts';

defineChildSagaTests(newSqlite);

it('names the mistakes in a step with children', () => {
  const saga = defineSaga('leaf').sleep('rest', 1);
  const parent = defineSaga('parent');
  const nest = (depth) => (depth === 1 ? saga : parent.child('inner', { saga: nest(depth - 1) }));

  expect(() => parent.each('a', { saga, items: [1] })).toThrow('needs a function for items');
  expect(() => parent.each('a', { saga, items: Array, concurrency: 0 })).toThrow('from 1 to 1000');
  expect(() => parent.repeat('a', { saga })).toThrow('needs a function for until');
  expect(() => parent.child('a', { saga: 'leaf' })).toThrow('needs a saga from defineSaga');
  expect(() => parent.child('a', { saga, pivot: true })).toThrow('has no option pivot');
  expect(nest(8).steps).toHaveLength(1);
  expect(() => nest(9)).toThrow('more than 8 deep');
});

it('does not give up a child that only waited for the write lock behind its siblings', async () => {
  const ran = [];
  // The third child saga waits for the write lock for longer than SQLite's limit of 2 s.
  const slow = defineSaga('slow').local('write', {
    attemptsMax: 1,
    run: ({ input }) => sleep(1_100).then(() => ran.push(input)),
    compensate() {},
  });
  const parent = defineSaga('parent').each('all', { saga: slow, items: () => [0, 1, 2] });
  const start = await openTransactionFixture(newSqlite, ['shop']);
  const shop = await start('shop', { transactions: { parent } });

  expect((await shop.parent.run(null)).all).toHaveLength(3);
  expect(ran.toSorted()).toEqual([0, 1, 2]);
});
