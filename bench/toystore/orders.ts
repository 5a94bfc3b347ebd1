import path from 'node:path';
import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { wrk } from '../measure/programs.ts';
import { median } from '../measure/rounds.ts';
import { orderBenchClientCounts, orderBenchRoundCount, orderBenchRunSeconds } from './settings.ts';
import { cpuTimesOf } from './store.ts';

export const orderWrkScriptPath = path.join(import.meta.dirname, 'orders.lua');

/** The results for a number of closed-loop clients. */
export interface OrderLoadTestResult {
  readonly clients: number;
  readonly perS: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly errors: number;
  /** The CPU time per order of each process. */
  readonly cpuUs: ReadonlyMap<string, number>;
}

export async function measureToystoreOrderLoad(
  store: ToystoreUnderTest,
): Promise<readonly OrderLoadTestResult[]> {
  await orderFor(store, Math.max(...orderBenchClientCounts));
  const all: OrderLoadTestResult[] = [];
  for (let round = 1; round <= orderBenchRoundCount; round++) {
    for (const clients of orderBenchClientCounts) {
      const figures = await orderFor(store, clients);
      console.log(`round ${round} ${clients} clients: ${Math.round(figures.perS)} orders/s`);
      all.push(figures);
    }
  }
  return orderBenchClientCounts.map((clients) => medianOf(all.filter((each) => each.clients === clients)));
}

async function orderFor(store: ToystoreUnderTest, clients: number): Promise<OrderLoadTestResult> {
  const before = await cpuTimesOf(store);
  const options = { connections: clients, seconds: orderBenchRunSeconds, script: orderWrkScriptPath };
  const { requests, ...told } = wrk(store.frontEnd.url, options);
  if (requests === 0) throw new Error(`Not one order was answered within ${orderBenchRunSeconds} s.`);
  const cpuUs = [...(await cpuTimesOf(store))].map(
    ([part, us]) => [part, (us - (before.get(part) ?? 0)) / requests] as const,
  );
  return { clients, ...told, cpuUs: new Map(cpuUs) };
}

function medianOf(rounds: readonly OrderLoadTestResult[]): OrderLoadTestResult {
  const of = (read: (figures: OrderLoadTestResult) => number): number => median(rounds.map(read));
  const [{ clients, cpuUs }] = rounds as readonly [OrderLoadTestResult];
  return {
    clients,
    perS: of(({ perS }) => perS),
    p50Ms: of(({ p50Ms }) => p50Ms),
    p99Ms: of(({ p99Ms }) => p99Ms),
    errors: rounds.reduce((sum, { errors }) => sum + errors, 0),
    cpuUs: new Map([...cpuUs.keys()].map((part) => [part, of((each) => each.cpuUs.get(part) ?? 0)])),
  };
}
