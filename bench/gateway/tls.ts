import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { MeasuredProcess } from '../measure/child.ts';
import { requireProgram, wrk } from '../measure/programs.ts';
import { formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { runBenchmarkRounds, type ThroughputSample, throughputSummaryRows } from '../measure/rounds.ts';
import { startFixedResponseUpstream } from './bench.ts';
import { startGateway, startNginxProxy, unprotectedGatewayConfig } from './proxies/index.ts';
import { gatewayBenchRoundCount, gatewayMeasurementSeconds, warmupSeconds } from './settings.ts';

const cli = path.join(import.meta.dirname, '../../src/cli/bin.mjs');
const connections = 32;
const reference = 'nginx, TLS';
const cases = [
  { title: 'Small responses, keep-alive', path: '/up/small', headers: [] },
  { title: '64 KB responses, keep-alive', path: '/up/large', headers: [] },
  { title: 'A new connection for each request', path: '/up/small', headers: ['Connection: close'] },
];

/** Compares the gateway terminating TLS with nginx doing the same, and with the gateway without TLS. */
export async function benchGatewayTls(): Promise<void> {
  requireProgram('wrk', 'wrk');
  requireProgram('nginx', 'nginx-light');
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-bench-tls-'));
  execFileSync(process.execPath, [cli, 'certs', 'gateway', '--out', folder]);
  const [cert, key] = [path.join(folder, 'gateway/tls.crt'), path.join(folder, 'gateway/tls.key')];
  const upstream = await startFixedResponseUpstream('{}');
  const address = `127.0.0.1:${upstream.port}`;
  const running: Record<string, MeasuredProcess> = {};
  const load = (
    name: string,
    { path, headers }: (typeof cases)[number],
    forS: number,
  ): ThroughputSample => {
    const proxy = running[name] as MeasuredProcess;
    const before = proxy.cpuUs();
    const url = `${name.endsWith(', TLS') ? 'https' : 'http'}://127.0.0.1:${proxy.port}${path}`;
    const { perS, requests, errors } = wrk(url, { connections, seconds: forS, headers });
    if (errors > 0 || requests === 0)
      throw new Error(`${errors} of ${requests} requests to ${name} failed.`);
    return { perS, cpuUs: (proxy.cpuUs() - before) / requests };
  };
  try {
    running[reference] = await startNginxProxy(address, { cert, key });
    const variables = { GATEWAY_TLS_CERT: cert, GATEWAY_TLS_KEY: key };
    running['holdfast, TLS'] = await startGateway(address, unprotectedGatewayConfig, variables);
    running['holdfast, no TLS'] = await startGateway(address, unprotectedGatewayConfig);
    const names = Object.keys(running);
    const sections = [];
    for (const each of cases) {
      for (const name of names.slice(1)) load(name, each, warmupSeconds);
      const samples = await runBenchmarkRounds(names, gatewayBenchRoundCount, async (name) =>
        load(name, each, gatewayMeasurementSeconds),
      );
      sections.push({
        title: each.title,
        lines: formatThroughputTable(throughputSummaryRows(samples, reference), reference),
      });
    }
    const method =
      `One worker each, TLS 1.3, a P-256 certificate, plain HTTP to the upstream. wrk with ${connections} ` +
      `connections, the median of ${gatewayBenchRoundCount} rounds of ${gatewayMeasurementSeconds} s. ` +
      'wrk may resume TLS sessions.';
    writeBenchmarkReport('gateway-tls', [...sections, { title: 'Method', lines: [method] }]);
  } finally {
    await Promise.all([upstream, ...Object.values(running)].map((child) => child.stop()));
    rmSync(folder, { recursive: true });
  }
}
