import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findBaseline } from '../measure/baseline.ts';
import type { MeasuredProcess } from '../measure/child.ts';
import { requireProgram } from '../measure/programs.ts';
import { writeBenchmarkReport } from '../measure/report.ts';
import { median, medianRatio, runBenchmarkRounds, type ThroughputSample } from '../measure/rounds.ts';
import { loadProxy, startFixedResponseUpstream } from './bench.ts';
import { FixedRateLoad } from './paced.ts';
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

interface GatewaySample extends ThroughputSample {
  readonly p99Us: number;
}

const method = [
  '`BASELINE=<checkout> npm run bench -- gateway-release` gives the gateway of each checkout the small',
  `requests of the [gateway](gateway.md) benchmark, in ${roundCount} alternating rounds. A round measures`,
  `throughput with wrk, and then latency at ${latencyTestLoadFraction * 100} % of the baseline's throughput.`,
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
  const perS = latencyTestLoadFraction * loadProxy(gateways.before, user, wrkLoad).perS;

  const samples = await runBenchmarkRounds(['now', 'before'], roundCount, async (name) => {
    const gateway = name === 'now' ? gateways.now : gateways.before;
    const throughput = loadProxy(gateway, user, wrkLoad);
    const { p99Us } = await paced.run({
      port: gateway.port,
      path: wrkLoad.path,
      header: user.authorization,
      connections: fixedRateConnectionCount,
      perS,
      warmupMs: busyWarmupMs,
      measuredMs: busyMeasurementMs,
    });
    return { ...throughput, p99Us };
  });

  const now = samples.get('now') ?? [];
  const before = samples.get('before') ?? [];
  const ratio = (figure: keyof GatewaySample): string =>
    medianRatio(now, before, (sample) => sample[figure]).toFixed(2);
  const p99s = [now, before].map((each) => median(each.map(({ p99Us }) => p99Us)).toFixed(0));
  return [ratio('perS'), ratio('cpuUs'), ratio('p99Us'), ...p99s];
}
