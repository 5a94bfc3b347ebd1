import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { wrk } from '../measure/programs.ts';
import type { ThroughputSample } from '../measure/rounds.ts';
import { cpuTimesOf } from './store.ts';

/** One kind of request to the front end, from a number of clients in a closed loop. */
export interface ToystoreJob {
  readonly name: string;
  readonly path: string;
  readonly script?: string;
  readonly connections: number;
}

/** Its CPU time is that of all five processes. */
export interface ToystoreJobSample extends ThroughputSample {
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export async function runJob(
  store: ToystoreUnderTest,
  { name, path, ...options }: ToystoreJob,
  seconds: number,
): Promise<ToystoreJobSample> {
  const beforeUs = await totalCpuUsOf(store);
  const { requests, errors, ...measured } = wrk(`${store.frontEnd.url}${path}`, { ...options, seconds });
  if (errors > 0) throw new Error(`${errors} requests for ${name} failed.`);
  return { ...measured, cpuUs: ((await totalCpuUsOf(store)) - beforeUs) / requests };
}

async function totalCpuUsOf(store: ToystoreUnderTest): Promise<number> {
  const times = await cpuTimesOf(store);
  const secondFollowerUs = times.get('each follower') ?? 0;
  return [...times.values()].reduce((sum, us) => sum + us, secondFollowerUs);
}
