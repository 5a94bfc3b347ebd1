import { setTimeout } from 'node:timers/promises';
import { benchCallsInFlight, callMeasurementMs } from '../calls/loop.ts';
import { runLoadGeneratorProgram } from '../measure/load.ts';
import { requireProgram, wrk, wrkAsync } from '../measure/programs.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import {
  median,
  runBenchmarkRounds,
  type ThroughputSample,
  throughputSummaryRows,
} from '../measure/rounds.ts';
import { comparedFrameworks, FrameworkProcesses } from './stack.ts';
import { benchProcessRoles } from './work.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 9);
const load = { connections: benchCallsInFlight, seconds: 3 };

interface ChainSample extends ThroughputSample {
  readonly p99Ms: number;
  readonly errors: number;
  readonly killedP99Ms: number;
}

/** The same services built with Holdfast, Moleculer and NestJS. */
export async function benchFrameworkComparison(): Promise<void> {
  requireProgram('wrk', 'wrk');
  const calls = throughputSummaryRows(
    await runBenchmarkRounds(comparedFrameworks, rounds, measureCall),
    'moleculer',
  );
  const chains = await runBenchmarkRounds(comparedFrameworks, rounds, measureChain);
  const latencies = [...chains].map(([name, samples]) => {
    const of = (key: keyof ChainSample): number => median(samples.map((sample) => sample[key]));
    const errors = samples.map((sample) => sample.errors).join(', ');
    return `| ${name} | ${of('p99Ms').toFixed(1)} | ${of('killedP99Ms').toFixed(1)} | ${errors} |`;
  });
  const ratio = calls[0]?.ratio ?? Number.NaN;
  const ofNest = throughputSummaryRows(chains, 'nest')[0]?.ratio ?? Number.NaN;
  const p99Ms = (name: string): number => median(chains.get(name)?.map((sample) => sample.p99Ms) ?? []);
  const p99Ratio = p99Ms('holdfast') / p99Ms('nest');
  writeBenchmarkReport('compare', [
    { title: 'A call between two services', lines: formatThroughputTable(calls, 'moleculer') },
    {
      title: 'A request through a gateway and two services',
      lines: [
        ...formatThroughputTable(throughputSummaryRows(chains, 'moleculer'), 'moleculer'),
        '',
        '| | p99 ms | p99 ms with a kill | errors with a kill, by round |',
        '|---|---:|---:|---:|',
        ...latencies,
      ],
    },
    {
      title: 'Summary',
      lines: [
        formatFigure('throughput of a call / Moleculer', ratio.toFixed(2)),
        formatFigure('throughput of a gateway and two services / NestJS', ofNest.toFixed(3)),
        formatFigure('their p99 / that of NestJS', `${p99Ratio.toFixed(2)} times`),
      ],
    },
    {
      title: 'Method',
      lines: [
        `\`npm run bench -- compare\`. ${benchCallsInFlight} requests in flight; medians of ${rounds}`,
        'rounds with new processes, and ratios within a round. CPU is that of all processes but wrk.',
        'Each service validates its input and output with the same zod schema. The last service has',
        `two instances, of which one gets kill -9 in a further run of ${load.seconds} s.`,
        'Holdfast runs with its defaults: registry, deadlines, retries, breakers, metrics, and traces',
        'exported to a process that discards them. Moleculer uses its TCP transporter and moleculer-web.',
        'Behind its gateway it has a timeout, retries and breakers turned on; the single call has its',
        'defaults, which have none. NestJS uses its TCP transport and Fastify, with round-robin, a',
        'timeout and two retries added. Neither peer collects metrics or traces.',
      ],
    },
  ]);
}

async function measureCall(name: string): Promise<ThroughputSample> {
  await using stack = await FrameworkProcesses.start(name, 1);
  let beforeUs = 0;
  const begin = (): void => {
    beforeUs = stack.cpuUs();
  };
  const { perS, cpuUs } = await runLoadGeneratorProgram<ThroughputSample>(
    process.execPath,
    stack.command('caller', 5),
    begin,
    stack.env,
  );
  return { perS, cpuUs: cpuUs + (stack.cpuUs() - beforeUs) / ((perS * callMeasurementMs) / 1_000) };
}

async function measureChain(name: string): Promise<ChainSample> {
  await using stack = await FrameworkProcesses.start(name, benchProcessRoles.length);
  const body = await (await fetch(stack.url)).text();
  if (body !== '{"echo":"hello"}') throw new Error(`${name} responded ${body}`);
  wrk(stack.url, { ...load, seconds: 4 });
  const beforeUs = stack.cpuUs();
  const { perS, requests, p99Ms, errors: unexpected } = wrk(stack.url, load);
  const cpuUs = (stack.cpuUs() - beforeUs) / requests;
  if (unexpected > 0) throw new Error(`${unexpected} requests to ${name} failed.`);
  const kill = setTimeout(1_000).then(() => stack.children[0]?.stop());
  const [killed] = await Promise.all([wrkAsync(stack.url, load), kill]);
  return { perS, cpuUs, p99Ms, errors: killed.errors, killedP99Ms: killed.p99Ms };
}
