import type { Prng } from '../../foundation/std/index.ts';
import type { FaultProfile } from './profile.ts';
import type { Simulation } from './simulation.ts';

/**
 * A test that must pass under any faults. First the safety phase: programs run under load and faults, and no
 * invariant may break. Then the network heals, the load stops, and within a bounded time the system must have
 * converged.
 */
export interface Scenario {
  /** Its name in `npm run sim -- --scenario=<name>`. */
  readonly name: string;
  readonly summary: string;
  /** Chooses the faults of a run; `swarm(prng)` by default. */
  readonly faults?: ((prng: Prng) => FaultProfile) | undefined;
  /** Length of the safety phase; 30 s of virtual time by default. */
  readonly safetyMs?: number | undefined;
  /** How long convergence may take once all faults have ended; 60 s of virtual time by default. */
  readonly convergenceMs?: number | undefined;
  /** Sets up the hosts, their programs and the load. Everything random comes from `simulation.prng`. */
  run(simulation: Simulation): Subject;
}

/** The checks of a scenario. Each returns undefined if all is well, or one sentence about the problem. */
export interface Subject {
  /** Must hold after every single event, so it should be cheap. */
  invariant?(): string | undefined;
  /** Called when the safety phase ends. The scenario must generate no further load. */
  stopLoad?(): void;
  /** Describes what has not converged yet after all faults are healed. It is called after every event. */
  unsettled(): string | undefined;
  /** Checks the whole history, once at the end. */
  verdict?(): string | undefined;
}
