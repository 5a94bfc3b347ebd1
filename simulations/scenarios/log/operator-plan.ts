import { Prng } from 'holdfast/std';

/** Which procedures of the operator's guide a run uses. */
export interface OperatorPlan {
  /** The number of replicas, in place of the scenario's usual one. */
  readonly size: number | undefined;
  /** The log begins with one member, and the others are added. */
  readonly grows: boolean;
  /** Members are removed and added again, down to a single one. */
  readonly shrinks: boolean;
  /** One replica moves to a machine with another address. */
  readonly moves: boolean;
  /** Disks are wiped or corrupted in turn, each as soon as the previous replica is ready. */
  readonly rollsOut: boolean;
}

export const idleOperator: OperatorPlan = {
  size: undefined,
  grows: false,
  shrinks: false,
  moves: false,
  rollsOut: false,
};

/** Keeps the operator's choices apart from the scenario's other random numbers. */
const seedMask = 0x5bd1e995;

/**
 * Half of the runs have no operator. If other faults damage a disk at any time, only the size varies: the
 * procedures could then leave that disk as the last one with an entry, and the log need not survive that.
 */
export function randomOperatorPlan(seed: number, areDisksDamaged: boolean): OperatorPlan {
  const prng = new Prng((seed ^ seedMask) >>> 0);
  if (prng.chance(0.5)) return idleOperator;
  if (areDisksDamaged) return { ...idleOperator, size: prng.chance(0.5) ? 2 : 4 };

  const size = [1, 2, 2, 3, 3, 3, 3, 4, 4, 5][prng.below(10)];
  if (size === 1) return { ...idleOperator, size };
  return {
    size,
    grows: prng.chance(0.5),
    shrinks: prng.chance(0.25),
    moves: prng.chance(0.4),
    rollsOut: prng.chance(0.5),
  };
}

/** Whether the operator changes the members or replaces disks. */
export function hasProcedures({ grows, shrinks, moves, rollsOut }: OperatorPlan): boolean {
  return grows || shrinks || moves || rollsOut;
}
