import { until } from 'holdfast/service/testing';
import { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { cpuUsOf } from '../measure/child.ts';
import { initialToyStock } from './settings.ts';

const leadsWithinMs = 60_000;

/** The CPU time of each of the store's processes, in microseconds. */
export type ProcessCpuTimes = ReadonlyMap<string, number>;

/**
 * Starts a whole store with its data in `folder`, from the checkout at `root` or from this one. Resolves when
 * the preferred order replica leads.
 */
export async function startToystore(
  folder: string,
  env: Readonly<Record<string, string>> = {},
  root = '',
): Promise<ToystoreUnderTest> {
  // The processes create their data folders in the temporary directory, which may otherwise be in memory.
  process.env.TMPDIR = folder;
  const store = await ToystoreUnderTest.start({
    root,
    toys: initialToyStock,
    env: { HOLDFAST_FAULTS: 'off', ...env },
  });
  const preferred = store.replicas.at(-1);
  await until(async () => (await store.leader()) === preferred, 'the last replica leads', leadsWithinMs);
  return store;
}

export async function cpuTimesOf(store: ToystoreUnderTest): Promise<ProcessCpuTimes> {
  const leader = await store.leader();
  const spentUs = (pid: number | undefined): number => (pid === undefined ? 0 : cpuUsOf(pid));
  const followers = store.replicas.filter((replica) => replica !== leader);
  return new Map([
    ['front end', spentUs(store.frontEnd.pid)],
    ['catalog', spentUs(store.catalog.pid)],
    ['order leader', spentUs(leader?.pid)],
    ['each follower', followers.reduce((sum, { pid }) => sum + spentUs(pid), 0) / followers.length],
  ]);
}
