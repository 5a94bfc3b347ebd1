import { describe, expect, it } from 'vitest';
import { createSimulation } from '../../verification/simulator/index.ts';
import { AppendQueue, type Refusing } from './append-queue.ts';
import { type Journal, makesRoom, openJournal } from './index.ts';

/** Creates an AppendQueue over a real journal on a simulated disk. */
function opened() {
  const simulation = createSimulation({ seed: 1 });
  const host = simulation.host('a');
  let journal: Journal | undefined;
  let appends: AppendQueue | undefined;
  const told: Refusing[] = [];
  const durable: number[] = [];
  openJournal(
    {
      disk: host.disk,
      clock: host.clock,
      folder: '/journal',
      onDamage: 'truncate',
      segmentBytes: 4 * 1024,
      fatal: (failure) => {
        throw new Error(failure.message);
      },
      observe: (event) => {
        if (makesRoom(event)) appends?.retrySoon();
      },
    },
    { snapshot: () => {}, record: () => {} },
    (outcome) => {
      if (outcome.ok) journal = outcome.journal;
    },
  );
  simulation.runUntil(() => journal !== undefined, 1_000);
  appends = new AppendQueue({
    clock: host.clock,
    journal,
    onDurable: (count) => durable.push(count),
    onRefusing: (refusing) => told.push(refusing),
  });
  return { simulation, host, appends, told, durable };
}

describe('AppendQueue', () => {
  it('reports durable appends in batches, each exactly once', () => {
    const { simulation, appends, durable, told } = opened();
    for (let count = 0; count < 50; count++) appends.append(Buffer.alloc(10));
    expect(durable).toEqual([]);
    simulation.runFor(1_000);
    expect(durable.reduce((sum, count) => sum + count, 0)).toBe(50);
    expect(durable.length).toBeLessThan(10);
    expect(told).toEqual([]);
  });

  it('retries an append that needs a larger segment, without any other activity', () => {
    const { simulation, appends, durable, told } = opened();
    for (let count = 0; count < 3; count++) appends.append(Buffer.alloc(1_000));
    // The next segment is already being created, and is too small for this record.
    appends.append(Buffer.alloc(10_000));
    simulation.runFor(1_000);
    expect(told).toEqual(['busy', undefined]);
    expect(durable.reduce((sum, count) => sum + count, 0)).toBe(4);
  });

  it('holds appends while the disk is full, and signals when it fills and recovers', () => {
    const { simulation, host, appends, durable, told } = opened();
    host.setDiskFull(true);
    for (let count = 0; count < 50; count++) appends.append(Buffer.alloc(1_000));
    simulation.runFor(1_000);
    expect(told.at(-1)).toBe('full');
    host.setDiskFull(false);
    simulation.runFor(10_000);
    expect(told.at(-1)).toBeUndefined();
    expect(durable.reduce((sum, count) => sum + count, 0)).toBe(50);
  });
});

it('reports appends as durable on the next turn when there is no journal', () => {
  const simulation = createSimulation({ seed: 1 });
  const durable: number[] = [];
  const appends = new AppendQueue({
    clock: simulation.host('a').clock,
    journal: undefined,
    onDurable: (count) => durable.push(count),
    onRefusing: () => {},
  });
  appends.append(Buffer.alloc(1));
  appends.append(Buffer.alloc(1));
  expect(durable).toEqual([]);
  simulation.runFor(1);
  expect(durable).toEqual([2]);
});
