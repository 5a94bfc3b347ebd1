import {
  calm,
  createSimulation,
  type DiskProfile,
  type SimulatedHost,
  type Simulation,
} from '../../../verification/simulator/index.ts';
import type { JournalFixture } from './stage.ts';

export interface SimulatedJournalFixture extends JournalFixture {
  readonly simulation: Simulation;
  readonly host: SimulatedHost;
}

/** A fault-free simulation with one host and the given disk profile. */
export function simulatedJournalFixture(
  seed: number,
  disk: Partial<DiskProfile> = {},
): SimulatedJournalFixture {
  const simulation = createSimulation({ seed, profile: { ...calm, disk: { ...calm.disk, ...disk } } });
  return {
    simulation,
    host: simulation.host('a'),
    folder: '/data',
    byteStep: 1,
    until: async (condition, what) => {
      if (!simulation.runUntil(condition, 60_000)) throw new Error(`${what} (seed ${seed})`);
    },
  };
}
