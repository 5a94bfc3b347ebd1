import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { MeasuredProcess } from '../measure/child.ts';
import { freePorts } from '../measure/ports.ts';
import { requireProgram, startNginxWithConfig, wrk } from '../measure/programs.ts';
import {
  median,
  rotateCandidatesForRound,
  runBenchmarkRounds,
  type ThroughputSample,
} from '../measure/rounds.ts';
import { FixedRateLoad, type FixedRateLoadResult } from './paced.ts';
import { proxyStartersByName } from './proxies/index.ts';
import { type ProxyLatencyOverhead, protectedGatewayCandidateName, writeGatewayReport } from './results.ts';
import {
  benchConnectionCounts,
  benchResponseSizeCases,
  busyMeasurementMs,
  busyWarmupMs,
  fixedRateConnectionCount,
  fixedRateMeasurementMs,
  fixedRateRoundCount,
  fixedRateWarmupMs,
  gatewayBenchRoundCount,
  gatewayMeasurementSeconds,
  latencyTestLoadFraction,
  warmupSeconds,
} from './settings.ts';
import { createGatewayBenchCredentials, type GatewayBenchCredentials } from './user.ts';

type Proxies = Readonly<Record<string, MeasuredProcess>>;

/** Measures the cost of a request through the gateway and through other proxies, with the same upstream. */
export async function benchGateway(): Promise<void> {
  requireProgram('wrk', 'wrk');
  requireProgram('nginx', 'nginx-light');
  requireProgram('haproxy', 'haproxy');
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-bench-gateway-'));
  const paced = FixedRateLoad.compile(folder);
  const user = await createGatewayBenchCredentials();
  const upstream = await startFixedResponseUpstream(user.publicKeys);
  const running: Record<string, MeasuredProcess> = {};
  try {
    for (const [name, start] of Object.entries(proxyStartersByName)) {
      running[name] = await start(`127.0.0.1:${upstream.port}`);
    }
    // Warm up the JIT.
    for (const proxy of Object.values(running)) {
      loadProxy(proxy, user, {
        path: benchResponseSizeCases[0].path,
        connections: 32,
        seconds: warmupSeconds,
      });
    }
    const tables = new Map<string, ReadonlyMap<string, readonly ThroughputSample[]>>();
    for (const answer of benchResponseSizeCases) {
      for (const connections of benchConnectionCounts) {
        const title = `${answer.name} responses, ${connections} connections`;
        console.log(title);
        const samples = await runBenchmarkRounds(
          Object.keys(running),
          gatewayBenchRoundCount,
          async (name) =>
            loadProxy(running[name] as MeasuredProcess, user, {
              path: answer.path,
              connections,
              seconds: gatewayMeasurementSeconds,
            }),
        );
        tables.set(title, samples);
      }
    }
    const [small] = tables.values();
    writeGatewayReport(
      tables,
      await measureLatency({ paced, user, upstream }, running, small as NonNullable<typeof small>),
    );
  } finally {
    await Promise.all([upstream, ...Object.values(running)].map((child) => child.stop()));
    rmSync(folder, { recursive: true });
  }
}

/** Starts an upstream with a constant response: 40 bytes, or 64 KB under `/up/large`. */
export async function startFixedResponseUpstream(publicKeys: string): Promise<MeasuredProcess> {
  const [port = 0] = await freePorts(1);
  const small = JSON.stringify({ message: 'hello from the upstream' }).padEnd(40);
  return startNginxWithConfig(
    port,
    `set $kilobyte '${'k'.repeat(1024)}';
    location / { default_type application/json; return 200 '${small}'; }
    location /up/large { default_type text/plain; return 200 '${'$kilobyte'.repeat(64)}'; }
    location /.well-known/jwks.json { default_type application/json; return 200 '${publicKeys}'; }
    location /large { default_type text/plain; return 200 '${'$kilobyte'.repeat(64)}'; }`,
  );
}

export function loadProxy(
  proxy: MeasuredProcess,
  { authorization }: GatewayBenchCredentials,
  { path, connections, seconds }: { path: string; connections: number; seconds: number },
): ThroughputSample {
  const before = proxy.cpuUs();
  const url = `http://127.0.0.1:${proxy.port}${path}`;
  const result = wrk(url, { connections, seconds, headers: [authorization] });
  if (result.errors > 0) throw new Error(`${result.errors} requests failed.`);
  return { perS: result.perS, cpuUs: (proxy.cpuUs() - before) / result.requests };
}

/**
 * Measures each proxy, then the upstream alone at the same request rate. A proxy with less throughput than
 * Holdfast's gateway is measured at a lower rate.
 */
async function measureLatency(
  {
    paced,
    user,
    upstream,
  }: { paced: FixedRateLoad; user: GatewayBenchCredentials; upstream: MeasuredProcess },
  running: Proxies,
  capacity: ReadonlyMap<string, readonly ThroughputSample[]>,
): Promise<ProxyLatencyOverhead[]> {
  const seen = new Map<string, Record<'through' | 'busy' | 'direct', FixedRateLoadResult>[]>();
  const capacityOf = (name: string): number =>
    median((capacity.get(name) ?? []).map((sample) => sample.perS));
  const perSOf = (name: string): number =>
    latencyTestLoadFraction * Math.min(capacityOf(name), capacityOf(protectedGatewayCandidateName));
  for (let round = 1; round <= fixedRateRoundCount; round++) {
    for (const [name, proxy] of rotateCandidatesForRound(round, Object.entries(running))) {
      const run = (
        { port }: MeasuredProcess,
        warmupMs: number,
        measuredMs: number,
      ): Promise<FixedRateLoadResult> =>
        paced.run({
          port,
          path: benchResponseSizeCases[0].path,
          header: user.authorization,
          connections: fixedRateConnectionCount,
          perS: perSOf(name),
          warmupMs,
          measuredMs,
        });
      const results = {
        through: await run(proxy, fixedRateWarmupMs, fixedRateMeasurementMs),
        busy: await run(proxy, busyWarmupMs, busyMeasurementMs),
        direct: await run(upstream, fixedRateWarmupMs, fixedRateMeasurementMs),
      };
      seen.set(name, [...(seen.get(name) ?? []), results]);
    }
  }
  return [...seen].map(([name, results]) => ({
    name,
    perS: perSOf(name),
    p50Us: median(results.map(({ through, direct }) => through.p50Us - direct.p50Us)),
    p99Us: median(results.map(({ through, direct }) => through.p99Us - direct.p99Us)),
    busyP99Us: median(results.map(({ busy, direct }) => busy.p99Us - direct.p99Us)),
  }));
}
