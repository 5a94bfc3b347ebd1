import path from 'node:path';
import { must } from 'holdfast/std';
import { FrameworkProcesses } from '../compare/stack.ts';
import { type MeasuredProcess, startMeasuredProcess } from '../measure/child.ts';
import { requireProgram, wrk } from '../measure/programs.ts';
import { formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { runBenchmarkRounds, type ThroughputSample, throughputSummaryRows } from '../measure/rounds.ts';
import { startGateway, startNginxProxy } from './proxies/index.ts';
import { gatewayBenchRoundCount, warmupSeconds } from './settings.ts';

const connections = 32;
const seconds = 2;
const peer = 'nginx and the service';

const gatewayConfig = {
  routes: [{ path: '/echo', service: 'echo', rateLimit: false }],
  services: { echo: { inFlightMax: 1_024 } },
};

const method = [
  '`npm run bench -- gateway-service`. Both proxies forward to the same process of a typed Holdfast service,',
  'which echoes a query parameter. The gateway finds it in a registry and uses its link. nginx uses HTTP',
  'with keep-alive, and sets no forwarding headers. No telemetry is exported. CPU is that of the proxy and',
  `the service together. wrk uses ${connections} connections, and shares the cores with both.`,
  `After ${warmupSeconds} s of warm-up,`,
  `medians of ${gatewayBenchRoundCount} alternating rounds of ${seconds} s.`,
];

/** Measures the gateway and a Holdfast service together, against nginx and the same service. */
export async function benchGatewayWithService(): Promise<void> {
  requireProgram('wrk', 'wrk');
  requireProgram('nginx', 'nginx-light');
  await using platform = await FrameworkProcesses.start('holdfast', 0);
  await using cleanUp = new AsyncDisposableStack();
  const adopt = (started: MeasuredProcess): MeasuredProcess =>
    cleanUp.adopt(started, (each) => each.stop());

  const { OTEL_EXPORTER_OTLP_ENDPOINT: _, ...env } = platform.env;
  const service = adopt(
    await startMeasuredProcess(path.join(import.meta.dirname, 'echo-service.ts'), [], env),
  );
  const address = `127.0.0.1:${service.port}`;
  const proxies = new Map([
    [peer, adopt(await startNginxProxy(address))],
    [
      'the gateway and the service',
      adopt(await startGateway(address, gatewayConfig, { ...env, LOG_LEVEL: 'info' })),
    ],
  ]);

  for (const proxy of proxies.values()) load(proxy, service, warmupSeconds);
  const samples = await runBenchmarkRounds([...proxies.keys()], gatewayBenchRoundCount, async (name) =>
    load(must(proxies.get(name), 'a proxy'), service, seconds),
  );

  writeBenchmarkReport('gateway-service', [
    {
      title: 'Small requests',
      lines: formatThroughputTable(throughputSummaryRows(samples, peer), 'nginx'),
    },
    { title: 'Method', lines: method },
  ]);
}

function load(proxy: MeasuredProcess, service: MeasuredProcess, forS: number): ThroughputSample {
  const cpuUs = (): number => proxy.cpuUs() + service.cpuUs();
  const beforeUs = cpuUs();

  const url = `http://127.0.0.1:${proxy.port}/echo?echo=hello`;
  const { perS, requests, errors } = wrk(url, { connections, seconds: forS });
  if (errors > 0) throw new Error(`${errors} requests failed.`);
  return { perS, cpuUs: (cpuUs() - beforeUs) / requests };
}
