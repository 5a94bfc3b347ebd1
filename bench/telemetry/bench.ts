import path from 'node:path';
import { must } from 'holdfast/std';
import { startGateway, unprotectedGatewayConfig } from '../gateway/proxies/index.ts';
import { type MeasuredProcess, startMeasuredProcess } from '../measure/child.ts';
import { interleavedLoadSliceMs, sampleServersInterleaved } from '../measure/in-turns.ts';
import { freePorts } from '../measure/ports.ts';
import { requireProgram, startNginx } from '../measure/programs.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import {
  printThroughputSample,
  rotateCandidatesForRound,
  type ThroughputSample,
  type ThroughputSummaryRow,
  throughputSummaryRows,
} from '../measure/rounds.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 3);
const seconds = 4;
/** Several warm-ups are needed, because V8 recompiles much when connections first close. */
const warmups = 3;
const warmupSeconds = 2;
const connections = 32;

type Environment = Readonly<Record<string, string>>;

interface Subject {
  readonly title: string;
  readonly path: string;
  start(env: Environment): Promise<MeasuredProcess>;
  /** Further variants, each with telemetry on except for these variables. */
  readonly others?: Readonly<Record<string, Environment>>;
}

/** The cost of telemetry: everything on, against the same process with everything off. */
export async function benchTelemetry(): Promise<void> {
  requireProgram('wrk', 'wrk');
  requireProgram('nginx', 'nginx-light');
  const [port = 0] = await freePorts(1);
  const sink = await startMeasuredProcess(path.join(import.meta.dirname, 'sink.ts'));
  const upstream = await startNginx(port, '{"message":"hello from the upstream"}');
  const a = await startEcho('a', { OTEL_SDK_DISABLED: 'true', LOG_LEVEL: 'silent' });
  const quiet = { LOG_LEVEL: 'warn' };
  const subjects: readonly Subject[] = [
    { title: 'A service', path: '/echo?msg=hi', start: (env) => startEcho('a', { ...env, ...quiet }) },
    {
      title: 'A service that logs each request',
      path: '/echo?msg=hi',
      start: (env) => startEcho('a', env),
      others: { 'on, lines not exported': { OTEL_LOGS_EXPORTER: 'none' } },
    },
    {
      title: 'A service that calls another',
      path: '/call-echo?msg=hi',
      start: (env) => startEcho('b', { ...env, ...quiet, SERVICE_A_URL: `http://127.0.0.1:${a.port}` }),
    },
    {
      title: 'The gateway',
      path: '/up/x',
      start: (env) => startGateway(`127.0.0.1:${upstream.port}`, unprotectedGatewayConfig, env),
    },
  ];
  try {
    const on = { OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${sink.port}` };
    const results = new Map<string, ThroughputSummaryRow[]>();
    for (const subject of subjects) results.set(subject.title, await compare(subject, on));
    write(results);
  } finally {
    await Promise.all([sink, upstream, a].map((child) => child.stop()));
  }
}

const startEcho = (which: 'a' | 'b', env: Environment): Promise<MeasuredProcess> =>
  startMeasuredProcess(path.join(import.meta.dirname, 'service.ts'), [which], env);

async function compare(subject: Subject, on: Environment): Promise<ThroughputSummaryRow[]> {
  console.log(subject.title);
  const off = { OTEL_SDK_DISABLED: 'true' };
  const variants: Record<string, Environment> = { off, on };
  for (const [name, env] of Object.entries(subject.others ?? {})) variants[name] = { ...on, ...env };
  variants['off, again'] = off;
  const samples = new Map<string, ThroughputSample[]>(Object.keys(variants).map((name) => [name, []]));
  for (let round = 1; round <= rounds; round++) {
    const ordered = rotateCandidatesForRound(round, Object.entries(variants));
    const measured = await measure(
      subject,
      ordered.map(([, env]) => env),
    );
    for (const [index, [name]] of ordered.entries()) {
      const sample = must(measured[index], 'a sample of each');
      samples.get(name)?.push(sample);
      printThroughputSample(round, name, sample);
    }
  }
  return throughputSummaryRows(samples, 'off');
}

/** Uses new processes each time, because V8 optimizes the same code differently in each. */
async function measure(subject: Subject, variants: readonly Environment[]): Promise<ThroughputSample[]> {
  const children: MeasuredProcess[] = [];
  try {
    for (const env of variants) children.push(await subject.start(env));
    for (let count = 0; count < warmups; count++)
      await sampleServersInterleaved(children, subject.path, { connections, seconds: warmupSeconds });
    return await sampleServersInterleaved(children, subject.path, { connections, seconds });
  } finally {
    await Promise.all(children.map((child) => child.stop()));
  }
}

function write(results: ReadonlyMap<string, readonly ThroughputSummaryRow[]>): void {
  const costs = [...results].map(([title, [, on]]) => ({ title, cost: 1 - (on?.ratio ?? Number.NaN) }));
  writeBenchmarkReport('telemetry', [
    ...[...results].map(([title, all]) => ({ title, lines: formatThroughputTable(all, 'off') })),
    {
      title: 'Summary',
      lines: costs.map(({ title, cost }) =>
        formatFigure(`${title}, throughput lost`, `${(cost * 100).toFixed(1)} %`),
      ),
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- telemetry`. off: `OTEL_SDK_DISABLED=true`, nothing is counted; a service that',
        'logs writes the same lines. on: as it is by default, with traces, metrics and log lines exported to',
        'a process that only takes them. off, again: the same as off, so its ratios are the error of this',
        'method. All run at the same time, and wrk loads them ' +
          `in turns of ${interleavedLoadSliceMs} ms over ${connections}`,
        `connections: each ${warmups} times for ${warmupSeconds} s to warm up, then for ${seconds} s.`,
        `${rounds} rounds with new processes; medians, and ratios within a round. CPU is that of the`,
        'process, the export included, also between its turns: what telemetry does once a second',
        'whatever the load counts three or four times.',
      ],
    },
  ]);
}
