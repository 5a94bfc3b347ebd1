import { expect, it } from 'vitest';
import { manualClock } from '../../../foundation/host/testing/index.ts';
import { ReadReplicaSelector } from './replicas.ts';

const positionAt = (lsn) => ({ timeline: 'one', lsn });

function replicaAt(name, lsn) {
  const connection = { replayedLsn: lsn, command: async () => ({ lsn: String(lsn) }), release() {} };
  return { name, health: { position: positionAt(lsn) }, acquire: async () => connection };
}

function selectorOf(servers, position) {
  const clock = manualClock();
  const cluster = { servers, roleOf: () => 'replica', primary: () => ({ position }) };
  const selector = new ReadReplicaSelector(cluster, clock);
  return { clock, read: async () => (await selector.choose(0))?.server.name ?? 'primary' };
}

it('reads go to the replicas in turn', async () => {
  const { read } = selectorOf([replicaAt('a', 1n), replicaAt('b', 1n)], async () => positionAt(1n));

  expect([await read(), await read(), await read(), await read()]).toEqual(['a', 'b', 'a', 'b']);
});

it('a read does not rely on a position that was requested before the read began', async () => {
  const firstPosition = Promise.withResolvers();
  const positions = [firstPosition.promise, Promise.resolve(positionAt(2n))];
  const { clock, read } = selectorOf([replicaAt('a', 1n)], () => positions.shift());
  const beforeCommit = read();
  await clock.advance(100);

  const afterCommit = read();
  firstPosition.resolve(positionAt(1n));
  await clock.advance(1_000);

  expect([await beforeCommit, await afterCommit]).toEqual(['a', 'primary']);
});
