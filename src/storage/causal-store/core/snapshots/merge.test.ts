import assert from 'node:assert/strict';
import { describe, expect, it } from 'vitest';
import { forEachSeed } from '../../../../foundation/std/testing/index.ts';
import { ModelReplica, playRandomMergeStory } from '../../testing/merge-model.ts';

/** Returns replicas that all have the key `k`. */
function sharingKey(count) {
  const replicas = ModelReplica.several(count);
  replicas[0].write('k', 'first', 1);
  ModelReplica.exchangeAll(replicas);
  return replicas;
}

const valuesAt = (replicas) => replicas.map((replica) => replica.valueOf('k'));

describe.each([
  ['the stale replica', (current, stale) => stale.pullFrom(current)],
  ['the current replica', (current, stale) => current.pullFrom(stale)],
])('a merge that begins at %s', (_, begin) => {
  it('drops a value whose delete was collected, and needs no mark for that', () => {
    const [current, stale] = sharingKey(2);
    current.write('k', undefined, 2);
    current.collect();

    begin(current, stale);
    ModelReplica.exchangeAll([current, stale]);

    expect(valuesAt([current, stale])).toEqual([undefined, undefined]);
    expect(current.state.applied.size).toBe(2);
  });

  it('keeps a write that a collected delete never saw, also where the tombstone remains', () => {
    const [current, keeper, stale] = sharingKey(3);
    stale.write('k', 'early', 2);
    current.write('k', undefined, 3);
    keeper.pullFrom(current);
    current.collect();

    begin(current, stale);
    keeper.pullFrom(current);
    ModelReplica.exchangeAll([current, keeper, stale]);

    expect(valuesAt([current, keeper, stale])).toEqual(['early', 'early', 'early']);
  });

  it('lets a later delete win while its tombstone remains', () => {
    const [current, stale] = sharingKey(2);
    stale.write('k', 'early', 2);
    current.write('k', undefined, 3);

    begin(current, stale);
    ModelReplica.exchangeAll([current, stale]);

    expect(valuesAt([current, stale])).toEqual([undefined, undefined]);
  });
});

it('drops every version that a collected delete has seen, whichever stale replica holds it', () => {
  const [oldest, older, deleter] = sharingKey(3);
  older.write('k', 'second', 2);
  deleter.pullFrom(older);
  deleter.write('k', undefined, 3);
  deleter.collect();

  oldest.pullFrom(deleter);
  oldest.pullFrom(older);
  older.pullFrom(oldest);

  expect(valuesAt([oldest, older])).toEqual([undefined, undefined]);
});

it('converges and loses nothing, whenever replicas collect, restart or go back', () => {
  forEachSeed(200, (prng) => assert.equal(playRandomMergeStory(prng), undefined));
});
