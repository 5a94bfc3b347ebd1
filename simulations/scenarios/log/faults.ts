import { type FaultProfile, swarm } from 'holdfast/simulator';
import type { Prng } from 'holdfast/std';
import { calm } from '../../../src/verification/simulator/index.ts';

/**
 * Half of the runs get a random half of all fault kinds. The other runs repeat one fault: power cuts of all
 * replicas, partitions, or long process pauses.
 */
export function randomReplicatedLogFaults(prng: Prng): FaultProfile {
  const all = swarm(prng, { downHostsMax: prng.chance(0.3) ? 9 : 1 });
  const die = prng.below(7);
  const { network, disk, clock, schedule } = all;
  const whole = { corruptEveryMs: 0, wipeChance: 0, restoreChance: 0, diskFullEveryMs: 0 };
  if (die === 0) {
    const often = {
      crashEveryMs: 300 + prng.below(1_500),
      powerChance: 1,
      downMsMax: 300,
      downHostsMax: 9,
    };
    const fine = { readFailureChance: 0, writeFailureChance: 0, syncFailureChance: 0 };
    const slow = { latencyMsMax: 5 + prng.below(40) };
    return {
      network,
      disk: { ...disk, ...fine, ...slow },
      clock,
      schedule: { ...schedule, ...whole, ...often },
    };
  }
  if (die === 1) {
    const often = {
      partitionEveryMs: 200 + prng.below(1_500),
      partitionMsMax: 2_000,
      asymmetricChance: 0.4,
    };
    // With slow disks, the replica's state may have changed by the time that a disk operation completes.
    const slow = prng.chance(0.5) ? { latencyMsMax: 100 + prng.below(500) } : {};
    return { network, disk: { ...disk, ...slow }, clock, schedule: { ...schedule, ...whole, ...often } };
  }
  if (die === 2) {
    const often = {
      pauseEveryMs: 2_000 + prng.below(3_000),
      pauseMsMax: prng.chance(0.5) ? 30_000 : 2_000,
    };
    return { network, disk, clock, schedule: { ...schedule, ...whole, ...often } };
  }
  if (die === 3) return replacedDiskFaults(all, prng);
  return all;
}

/** Repeatedly restores one disk from a copy or replaces it, while partitioning the other replicas. */
export function replacedDiskFaults(
  { network, disk, clock, schedule }: FaultProfile,
  prng: Prng,
): FaultProfile {
  const often = { crashEveryMs: 500 + prng.below(1_500), powerChance: 1, downMsMax: 300, downHostsMax: 1 };
  const damage = {
    wipeChance: prng.fraction() * 0.4,
    restoreChance: 0.7,
    damagedHostsMax: 1,
    corruptEveryMs: 0,
  };
  const divided = { partitionEveryMs: 500 + prng.below(1_000), partitionMsMax: 1_500, pauseEveryMs: 0 };
  const fine = { readFailureChance: 0, writeFailureChance: 0, syncFailureChance: 0 };
  return {
    network,
    disk: { ...disk, ...fine },
    clock,
    schedule: { ...schedule, ...often, ...damage, ...divided },
  };
}

/** The fault profile for `shortLivedLeaderParameters`. */
export const slowNetworkFaultProfile: FaultProfile = {
  ...calm,
  network: { ...calm.network, latencyMsMin: 4, latencyMsMax: 12 },
};
