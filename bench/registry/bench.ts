import { loadavg } from 'node:os';
import { rotateCandidatesForRound } from '../measure/rounds.ts';
import {
  hasEtcd,
  type RegistryCandidate,
  startEtcd,
  startHoldfastRegistryUnderTest,
} from './candidates.ts';
import { measureRegistryRecovery } from './outage.ts';
import { measureRegistryCandidate, type RegistryMeasurements, registryBenchRoundCount } from './phases.ts';
import { writeRegistryReport } from './results.ts';

/** Measures the registry against etcd with 1,000 instances and 50 watchers, and its recovery from a kill. */
export async function benchRegistry(): Promise<void> {
  const candidates: Record<string, () => Promise<RegistryCandidate>> = {
    holdfast: startHoldfastRegistryUnderTest,
  };
  if (hasEtcd()) candidates.etcd = startEtcd;
  else console.log('etcd is not installed: measured without a peer. (apt-get install etcd-server)');
  const figures = new Map<string, RegistryMeasurements[]>(
    Object.keys(candidates).map((name) => [name, []]),
  );
  const load = (): number => loadavg()[0] as number;
  const loads = [load()];
  for (let round = 1; round <= registryBenchRoundCount; round++) {
    for (const [name, start] of rotateCandidatesForRound(round, Object.entries(candidates))) {
      const measured = await measureOne(start);
      figures.get(name)?.push(measured);
      const [change] = measured.changes;
      const percent = ((change?.cpuShare ?? 0) * 100).toFixed(1);
      console.log(`round ${round} ${name.padEnd(10)} ${percent} % of a core at ${change?.perS} changes/s`);
    }
  }
  loads.push(load());
  const comeback = await measureRegistryRecovery();
  writeRegistryReport(figures, comeback, [...loads, load()]);
}

async function measureOne(start: () => Promise<RegistryCandidate>): Promise<RegistryMeasurements> {
  const candidate = await start();
  try {
    return await measureRegistryCandidate(candidate);
  } finally {
    await candidate.stop();
  }
}
