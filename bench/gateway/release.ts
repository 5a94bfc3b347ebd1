import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { must } from 'holdfast/std';
import { findBaseline } from '../measure/baseline.ts';
import type { MeasuredProcess } from '../measure/child.ts';
import { interleavedLoadSliceMs, runInterleavedRounds } from '../measure/in-turns.ts';
import { requireProgram } from '../measure/programs.ts';
import { writeBenchmarkReport } from '../measure/report.ts';
import { median, medianRatio, runRotatingRounds, throughputSummaryRows } from '../measure/rounds.ts';
import { loadProxy, startFixedResponseUpstream } from './bench.ts';
import { FixedRateLoad, type FixedRateLoadResult } from './paced.ts';
import { protectedGatewayConfig, startGateway, unprotectedGatewayConfig } from './proxies/index.ts';
import {
  benchResponseSizeCases,
  busyMeasurementMs,
  busyWarmupMs,
  fixedRateConnectionCount,
  latencyTestLoadFraction,
  warmupSeconds,
} from './settings.ts';
import { createGatewayBenchCredentials, type GatewayBenchCredentials } from './user.ts';

const roundCount = 7;
const wrkLoad = { path: benchResponseSizeCases[0].path, connections: 32, seconds: 1 };
const configs = { plain: unprotectedGatewayConfig, protected: protectedGatewayConfig };

const method = [
  '`BASELINE=<checkout> npm run bench -- gateway-release` gives the gateway of each checkout the small',
  `requests of the [gateway](gateway.md) benchmark, in ${roundCount} rounds.`,
  `For throughput and CPU, wrk loads them in turns of ${interleavedLoadSliceMs} ms.`,
  `Latency is measured at ${latencyTestLoadFraction * 100} % of the baseline's throughput.`,
  'Figures are medians, and ratios are taken within a round.',
];

/** Compares the gateway with that of the installed checkout in `BASELINE`. */
export async function benchGatewayAgainstRelease(): Promise<void> {
  const baseline = findBaseline();
  if (baseline === undefined) return;
  requireProgram('wrk', 'wrk');
  requireProgram('nginx', 'nginx-light');

  await using cleanUp = new AsyncDisposableStack();
  const stopAtEnd = (child: MeasuredProcess): MeasuredProcess => cleanUp.adopt(child, () => child.stop());
  const folder = cleanUp.use(mkdtempDisposableSync(path.join(tmpdir(), 'holdfast-bench-gateway-')));
  const paced = FixedRateLoad.compile(folder.path);
  const user = await createGatewayBenchCredentials();
  const upstream = `127.0.0.1:${stopAtEnd(await startFixedResponseUpstream(user.publicKeys)).port}`;

  const { root, version } = baseline;
  const lines = [
    `| route | throughput / ${version} | CPU / ${version} | p99 / ${version} | p99 us | in ${version} |`,
    `|---|${'---:|'.repeat(5)}`,
  ];
  for (const [route, config] of Object.entries(configs)) {
    const now = stopAtEnd(await startGateway(upstream, config));
    const before = stopAtEnd(await startGateway(upstream, config, {}, root));
    const figures = await compareGateways({ now, before }, paced, user);
    lines.push(`| ${[route, ...figures].join(' | ')} |`);
  }

  writeBenchmarkReport('gateway-release', [
    { title: 'Results', lines },
    { title: 'Method', lines: method },
  ]);
}

async function compareGateways(
  gateways: Readonly<Record<'now' | 'before', MeasuredProcess>>,
  paced: FixedRateLoad,
  user: GatewayBenchCredentials,
): Promise<string[]> {
  for (const gateway of Object.values(gateways))
    loadProxy(gateway, user, { ...wrkLoad, seconds: warmupSeconds });

  const load = { ...wrkLoad, headers: [user.authorization] };
  const samples = await runInterleavedRounds(gateways, roundCount, wrkLoad.path, load);
  const [now, before] = throughputSummaryRows(samples, 'before');
  const { ratio, cpuRatio } = must(now, 'a row for each gateway');
  const perS = latencyTestLoadFraction * must(before, 'a row for each gateway').perS;

  const latencies = await runRotatingRounds(['now', 'before'], roundCount, (name) =>
    paced.run({
      port: gateways[name].port,
      path: wrkLoad.path,
      header: user.authorization,
      connections: fixedRateConnectionCount,
      perS,
      warmupMs: busyWarmupMs,
      measuredMs: busyMeasurementMs,
    }),
  );
  const ownLatencies = must(latencies.get('now'), 'latencies');
  const baselineLatencies = must(latencies.get('before'), 'latencies');

  const p99Of = ({ p99Us }: FixedRateLoadResult): number => p99Us;
  const ratios = [ratio, cpuRatio, medianRatio(ownLatencies, baselineLatencies, p99Of)];
  const medians = [ownLatencies, baselineLatencies].map((each) => median(each.map(p99Of)).toFixed(0));
  return [...ratios.map((each) => each.toFixed(2)), ...medians];
}
