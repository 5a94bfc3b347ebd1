import type { DiskOutcome, Done } from '../../../../foundation/host/index.ts';
import {
  calm,
  createSimulation,
  type DiskProfile,
  type SimulatedHost,
  type Simulation,
} from '../../index.ts';

export interface DiskFixture {
  readonly simulation: Simulation;
  readonly host: SimulatedHost;
  /** Runs one operation to its completion. */
  do<T>(begin: (done: Done<T>) => void): DiskOutcome<T>;
  /** Like `do`, but expects success and returns the value. */
  ok<T>(begin: (done: Done<T>) => void): T;
}

/** A fault-free simulation with one host and the given disk profile. */
export function diskFixture(seed: number, disk: Partial<DiskProfile> = {}): DiskFixture {
  const simulation = createSimulation({ seed, profile: { ...calm, disk: { ...calm.disk, ...disk } } });
  const host = simulation.host('a');
  const run = <T>(begin: (done: Done<T>) => void): DiskOutcome<T> => {
    let outcome: DiskOutcome<T> | undefined;
    begin((settled) => {
      outcome = settled;
    });
    simulation.runUntil(() => outcome !== undefined, 10_000);
    return outcome as unknown as DiskOutcome<T>;
  };
  const ok = <T>(begin: (done: Done<T>) => void): T => {
    const outcome = run(begin);
    if (!outcome.ok) throw new Error(`${outcome.failure.kind}: ${outcome.failure.message} (seed ${seed})`);
    return outcome.value;
  };
  return { simulation, host, do: run, ok };
}
