import { type FaultProfile, swarm } from 'holdfast/simulator';
import type { Prng } from 'holdfast/std';
import { calm, faultKinds } from '../../../src/verification/simulator/index.ts';

/**
 * Disks are not corrupted, wiped or restored here, because the catalog's disk is the only record of sales and
 * the toy store's guarantees depend on it. `ToystoreFaultInjector` injects those faults into the order
 * replicas.
 */
const kinds = faultKinds.filter((kind) => !['corruption', 'wipe', 'restore'].includes(kind));

/**
 * Most runs get a random half of all faults. Some repeat power cuts or partitions. Some get only the faults
 * of `ToystoreFaultInjector`, so that many orders succeed.
 */
export function randomToystoreFaults(prng: Prng): FaultProfile {
  const all = swarm(prng, { kinds, downHostsMax: prng.chance(0.3) ? 9 : 1 });
  const die = prng.below(6);
  if (die === 0) return powerCuts(all, prng);
  if (die === 1) return divisions(all, prng);
  return die === 2 ? { ...calm, network: all.network } : all;
}

function powerCuts({ network, disk, clock, schedule }: FaultProfile, prng: Prng): FaultProfile {
  const often = { crashEveryMs: 300 + prng.below(1_500), powerChance: 1, downMsMax: 300, downHostsMax: 9 };
  const fine = { readFailureChance: 0, writeFailureChance: 0, syncFailureChance: 0 };
  const slow = { latencyMsMax: 5 + prng.below(40) };
  return {
    network,
    disk: { ...disk, ...fine, ...slow },
    clock,
    schedule: { ...schedule, ...often, diskFullEveryMs: 0 },
  };
}

function divisions({ network, disk, clock, schedule }: FaultProfile, prng: Prng): FaultProfile {
  const often = { partitionEveryMs: 500 + prng.below(2_000), partitionMsMax: 3_000, asymmetricChance: 0.4 };
  return { network, disk, clock, schedule: { ...schedule, ...often, diskFullEveryMs: 0 } };
}
