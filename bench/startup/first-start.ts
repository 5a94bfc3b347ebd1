import { readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { withTopology } from '../measure/topology.ts';

export interface FirstStart {
  /** The highest sum of the proportional set sizes of all its processes. */
  readonly peakMib: number;
  /** The CPU use of all processes once they are idle, in percent of one core. */
  readonly idlePercent: number;
}

const settleMs = 30_000;
const idleMs = 20_000;
const sampleMs = 250;
/** Linux reports CPU time in ticks of this length. */
const tickMs = 10;

/** Measures `npm start` in a checkout that has neither bundles nor a compile cache. Needs Linux. */
export async function measureFirstStart(
  root = path.resolve(import.meta.dirname, '../..'),
): Promise<FirstStart> {
  for (const cache of ['bundles', 'compiled']) {
    rmSync(path.join(root, 'node_modules/.cache/holdfast', cache), { recursive: true, force: true });
  }

  let peakMib = 0;
  const sampler = setInterval(() => {
    peakMib = Math.max(peakMib, sumOverDescendants(proportionalMibOf));
  }, sampleMs).unref();

  return withTopology(async () => {
    await setTimeout(settleMs);
    clearInterval(sampler);

    const beforeMs = sumOverDescendants(cpuMsOf);
    await setTimeout(idleMs);
    return { peakMib, idlePercent: (100 * (sumOverDescendants(cpuMsOf) - beforeMs)) / idleMs };
  }, root);
}

/** Returns an empty text for a process that has ended. */
function readProc(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

/** The fields of `stat` that follow the program's name. */
const statusOf = (pid: string): string[] => readProc(pid, 'stat').split(') ').at(-1)?.split(' ') ?? [];

function cpuMsOf(pid: string): number {
  const [user = 0, system = 0] = statusOf(pid).slice(11).map(Number);
  return (user + system) * tickMs;
}

const proportionalMibOf = (pid: string): number =>
  Number(/^Pss: +(\d+)/m.exec(readProc(pid, 'smaps_rollup'))?.[1] ?? 0) / 1024;

function sumOverDescendants(measure: (pid: string) => number): number {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const childrenOf = Map.groupBy(pids, (pid) => statusOf(pid)[1]);
  const below = (parent: string): number =>
    (childrenOf.get(parent) ?? []).reduce((sum, pid) => sum + measure(pid) + below(pid), 0);
  return below(String(process.pid));
}
