/** The schedules that an application sets, changes and removes, on three instances under faults. */
import { nodeHost } from 'holdfast/host/node';
import { enableEnqueuing } from 'holdfast/jobs';
import type { Simulated, SimulateOptions } from 'holdfast/simulate';
import { checkKeyedDesk, Digest, keyedDesk } from './keyed-desk.ts';
import type { JobsLibrary } from './scenario.ts';

const unitMs = 10_000;
const orgs = [0, 1, 2, 3];

async function workload({ request, random, sleep, skip }: Simulated): Promise<void> {
  const change = async (org: number, removes: boolean): Promise<void> => {
    await sleep(random.below(1_500));
    await request('desk', { method: 'POST', path: '/change', json: { org, removes } }).catch(() => {});
  };

  // Each jump of the clock makes several runs due, so the changes after it race with their firing.
  for (const round of [0, 1, 2, 3]) {
    await Promise.all(orgs.map((org) => change(org, org >= 2 && round === org)));
    await skip(random.below(12 * unitMs));
  }
  await sleep(2_000);
}

async function invariant({ database }: Simulated): Promise<void> {
  const desk = database('desk');
  await enableEnqueuing(desk, { service: 'desk', jobs: [Digest] }, nodeHost({ faultsAllowed: false }));
  await checkKeyedDesk(desk, unitMs);
}

export const keyedSchedulesScenario = (library: JobsLibrary): SimulateOptions<void> => ({
  services: [keyedDesk(library, unitMs)],
  instances: 3,
  workload,
  invariant,
});
