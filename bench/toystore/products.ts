import path from 'node:path';
import { ServiceProcess } from 'holdfast/service/testing';
import { must } from 'holdfast/std';
import type { ToystoreUnderTest } from '../../systems/toystore/testing/toystore.ts';
import { cpuUsOf, startMeasuredProcess } from '../measure/child.ts';
import { wrk } from '../measure/programs.ts';
import {
  runBenchmarkRounds,
  type ThroughputSample,
  type ThroughputSummaryRow,
  throughputSummaryRows,
} from '../measure/rounds.ts';
import {
  expectedCatalogProduct,
  productReadBenchSeconds,
  productReadConnections,
  productReadRoundCount,
} from './settings.ts';

export const productReadCandidateNames = {
  fastify: 'Fastify',
  cached: 'front end, cache on',
  uncached: 'front end, cache off',
};

interface Server {
  readonly port: number;
  readonly pid: number | undefined;
}

/** Compares GET /products/<name> with a server that has the same JSON in memory. */
export async function measureProductReadThroughput(
  store: ToystoreUnderTest,
): Promise<readonly ThroughputSummaryRow[]> {
  const fastify = await startMeasuredProcess(path.join(import.meta.dirname, 'fastify.ts'));
  const uncached = new ServiceProcess('systems/toystore/front-end/main.ts', {
    env: {
      ...{ CACHE: 'off', HOLDFAST_FAULTS: 'off', CATALOG_PORT: String(store.catalog.port) },
      ...Object.fromEntries(store.replicas.map(({ port }, at) => [`ORDER_PORT_${at + 1}`, String(port)])),
    },
  });
  try {
    await uncached.start();
    const servers = new Map<string, Server>([
      [productReadCandidateNames.fastify, fastify],
      [productReadCandidateNames.cached, store.frontEnd],
      [productReadCandidateNames.uncached, uncached],
    ]);
    const read = async (name: string): Promise<ThroughputSample> => {
      const { port, pid } = must(servers.get(name), 'a server');
      return readFrom(port, must(pid, 'a process'));
    };
    for (const name of servers.keys()) await read(name);
    return throughputSummaryRows(
      await runBenchmarkRounds([...servers.keys()], productReadRoundCount, read),
      productReadCandidateNames.fastify,
    );
  } finally {
    await Promise.all([fastify.stop(), uncached.kill()]);
  }
}

function readFrom(port: number, pid: number): ThroughputSample {
  const before = cpuUsOf(pid);
  const url = `http://127.0.0.1:${port}/products/${expectedCatalogProduct.name}`;
  const { perS, requests, errors } = wrk(url, {
    connections: productReadConnections,
    seconds: productReadBenchSeconds,
  });
  if (errors > 0) throw new Error(`${errors} requests to ${url} failed.`);
  return { perS, cpuUs: (cpuUsOf(pid) - before) / requests };
}
