import { describe, expect, it } from 'vitest';
import type { Disk } from '../../foundation/host/index.ts';
import { describeFailure, runSeeds } from '../../verification/simulator/index.ts';
import { journalScenario } from './testing/scenario.ts';

const firstSeed = Number(process.env.SEED ?? 1);
const seeds = 60;

describe('a journal under random disk faults', () => {
  it('recovers every durable record, and none that was not appended', () => {
    const { runs, failures } = runSeeds(journalScenario(), { seeds, firstSeed });
    const [failure] = failures;
    if (failure !== undefined) {
      const replay = `Replay with: SEED=${failure.seed} npm test -- src/storage/journal/swarm.test.ts`;
      throw new Error(`${describeFailure(failure)}\n${replay}`);
    }
    expect(runs).toBe(seeds);
  });

  it('gives the same trace for the same seed', () => {
    const { failures } = runSeeds(journalScenario(), { seeds: 3, firstSeed: 1, twice: true });
    expect(failures.map(describeFailure)).toEqual([]);
  });
});

/** Checks that the simulation would catch a journal that omits a sync, by using a disk that omits it. */
describe('the simulation detects a disk that breaks durability', () => {
  const lies: Record<string, (disk: Disk) => Partial<Disk>> = {
    'writes do not go through': (disk) => ({
      open: (path, { create }, done) => disk.open(path, { create }, done),
    }),
    'names are not synced': (disk) => ({
      syncDirectory: (path, done) => disk.list(path, (outcome) => done(outcome.ok ? done0 : outcome)),
    }),
  };
  const done0 = { ok: true, value: undefined } as const;
  it.each(Object.entries(lies))('fails when %s', (_, lie) => {
    const scenario = journalScenario((disk) => overlaid(disk, lie(disk)));
    const { failures } = runSeeds(scenario, { seeds: 100, firstSeed: 1 });
    expect(failures.map((failure) => failure.message)).toHaveLength(1);
  });
});

function overlaid(disk: Disk, other: Partial<Disk>): Disk {
  return {
    makeDirectory: (path, done) => disk.makeDirectory(path, done),
    list: (path, done) => disk.list(path, done),
    open: (path, options, done) => disk.open(path, options, done),
    rename: (from, to, done) => disk.rename(from, to, done),
    remove: (path, done) => disk.remove(path, done),
    syncDirectory: (path, done) => disk.syncDirectory(path, done),
    lock: (path, done) => disk.lock(path, done),
    ...other,
  };
}
