import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import type { MeasuredProcess } from '../measure/child.ts';
import { startMeasuredProcess } from '../measure/child.ts';
import { requireProgram, startNginx } from '../measure/programs.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import {
  runBenchmarkRounds,
  type ThroughputSample,
  type ThroughputSummaryRow,
  throughputSummaryRows,
} from '../measure/rounds.ts';
import { benchCallsInFlight } from './loop.ts';

const rounds = 3;
export const nginxPort = 17_080;
const run = promisify(execFile);

const overHttp = ['undici', 'holdfast-request', 'holdfast-fetch', 'fetch', 'axios-opossum'];

export async function benchServiceCalls(): Promise<void> {
  requireProgram('nginx', 'nginx-light');
  const nginx = await startNginx(nginxPort, '{"echo":"hello"}');
  const holdfast = await startServer('holdfast');
  const grpcJs = await startServer('grpc-js');
  const targets: Record<string, MeasuredProcess> = {
    ...Object.fromEntries(overHttp.map((name) => [name, nginx])),
    'holdfast-grpc': holdfast,
    'grpc-js': grpcJs,
    'grpc-js to our server': holdfast,
    'holdfast-grpc to its server': grpcJs,
  };
  try {
    const samples = await runBenchmarkRounds(Object.keys(targets), rounds, (name) =>
      runClient(name.split(' ')[0] as string, (targets[name] as MeasuredProcess).port),
    );
    write(throughputSummaryRows(samples, 'undici'), throughputSummaryRows(samples, 'grpc-js'));
  } finally {
    await Promise.all([nginx, holdfast, grpcJs].map((child) => child.stop()));
  }
}

export function startServer(name: string, folder: string = import.meta.dirname): Promise<MeasuredProcess> {
  return startMeasuredProcess(path.join(folder, 'servers', `${name}.ts`));
}

export async function runClient(
  name: string,
  port: number,
  folder: string = import.meta.dirname,
): Promise<ThroughputSample> {
  const file = path.join(folder, 'clients', `${name}.ts`);
  const { stdout } = await run(process.execPath, [file, String(port)]);
  return JSON.parse(stdout.trim().split('\n').at(-1) as string) as ThroughputSample;
}

function write(againstUndici: ThroughputSummaryRow[], againstGrpcJs: ThroughputSummaryRow[]): void {
  const of = (all: ThroughputSummaryRow[], name: string): ThroughputSummaryRow =>
    all.find((row) => row.name === name) as ThroughputSummaryRow;
  const request = of(againstUndici, 'holdfast-request');
  const grpc = of(againstGrpcJs, 'holdfast-grpc');
  const grpcNames = ['grpc-js', 'holdfast-grpc', 'grpc-js to our server', 'holdfast-grpc to its server'];
  writeBenchmarkReport('calls', [
    {
      title: 'Over HTTP/1.1',
      lines: formatThroughputTable(
        againstUndici.filter((row) => overHttp.includes(row.name)),
        'undici',
      ),
    },
    {
      title: 'Typed gRPC',
      lines: formatThroughputTable(
        againstGrpcJs.filter((row) => grpcNames.includes(row.name)),
        'grpc-js',
      ),
    },
    {
      title: 'Summary',
      lines: [
        formatFigure('throughput of a lean request / bare undici', request.ratio.toFixed(2)),
        formatFigure('throughput of typed gRPC / grpc-js', grpc.ratio.toFixed(2)),
      ],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- calls`. Each client is a process of its own that calls in a closed loop,',
        `${benchCallsInFlight} at a time, 1.5 s to warm up and 4 s measured; ${rounds} rounds, each client`,
        'once a round, each round beginning with the next of them; medians, and ratios within a round. CPU',
        'is user and system time of the client process.',
        'HTTP clients call an nginx with one worker that returns `{"echo":"hello"}`; every client parses',
        'and checks the JSON. Ours has everything on that is on by default: deadline, balancing, retry',
        'budget, trace headers. gRPC clients call a server of their own make in its own process, then each',
        "other's.",
      ],
    },
  ]);
}
