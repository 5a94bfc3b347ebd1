import path from 'node:path';
import { type MeasuredProcess, startMeasuredProcess } from '../measure/child.ts';
import { interleavedLoadSliceMs, runInterleavedRounds } from '../measure/in-turns.ts';
import { requireProgram } from '../measure/programs.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { type ThroughputSummaryRow, throughputSummaryRows } from '../measure/rounds.ts';

const route = '/echo?msg=hello';
const warmups = 3;
const rounds = 7;
const seconds = 2;
const connections = 64;

export async function benchServiceOverhead(): Promise<void> {
  requireProgram('wrk', 'wrk');
  const servers: Record<string, MeasuredProcess> = {
    fastify: await startMeasuredProcess(path.join(import.meta.dirname, 'fastify.ts')),
    holdfast: await startMeasuredProcess(path.join(import.meta.dirname, '../calls/servers/holdfast.ts')),
  };
  try {
    await runInterleavedRounds(servers, warmups, route, { connections, seconds });
    const samples = await runInterleavedRounds(servers, rounds, route, { connections, seconds });
    write(throughputSummaryRows(samples, 'fastify'), servers);
  } finally {
    await Promise.all(Object.values(servers).map((server) => server.stop()));
  }
}

function write(all: ThroughputSummaryRow[], servers: Readonly<Record<string, MeasuredProcess>>): void {
  const ours = all.find((row) => row.name === 'holdfast') as ThroughputSummaryRow;
  const memory = Object.entries(servers).map(
    ([name, server]) => `${name} ${server.memoryMib().toFixed(0)} MiB`,
  );
  writeBenchmarkReport('service', [
    { title: 'GET /echo?msg=hello', lines: formatThroughputTable(all, 'fastify') },
    {
      title: 'Summary',
      lines: [formatFigure('throughput of the echo route / bare Fastify', ours.ratio.toFixed(2))],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- service`. Each server is a process of its own, with logging off. wrk loads them',
        `in turns of ${interleavedLoadSliceMs} ms over ${connections} connections, ` +
          `for ${seconds} s each in a round.`,
        `Medians of ${rounds} rounds after ${warmups} of warm-up; ratios within a round. CPU is the`,
        "server's user and system time per request. Holdfast is service A of the `echo` system as it ships,",
        'with limits, request context, metrics, and one port for HTTP and gRPC.',
        `Resident memory after the load: ${memory.join(', ')}.`,
      ],
    },
  ]);
}
