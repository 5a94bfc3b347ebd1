import path from 'node:path';
import { must } from 'holdfast/std';
import { findBaseline } from '../measure/baseline.ts';
import { requireProgram, startNginx } from '../measure/programs.ts';
import { formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { runSimultaneousRounds, throughputSummaryRows } from '../measure/rounds.ts';
import { nginxPort, runClient, startServer } from './bench.ts';

const roundCount = 5;

const method = [
  '`BASELINE=<checkout> npm run bench -- calls-release` runs the clients of the [calls](calls.md) benchmark',
  `from each checkout, in ${roundCount} rounds. Both run at the same time, because a shared machine's speed`,
  'varies more from second to second than they differ.',
  'A gRPC client calls the server of its own checkout.',
];

/** Compares the clients for calls with those of the installed checkout in `BASELINE`. */
export async function benchCallsAgainstRelease(): Promise<void> {
  const baseline = findBaseline();
  if (baseline === undefined) return;
  requireProgram('nginx', 'nginx-light');

  await using cleanUp = new AsyncDisposableStack();
  const nginx = cleanUp.adopt(await startNginx(nginxPort, '{"echo":"hello"}'), (each) => each.stop());

  const folders = { now: import.meta.dirname, [baseline.version]: path.join(baseline.root, 'bench/calls') };
  const checkouts = new Map<string, { folder: string; grpcPort: number }>();
  for (const [name, folder] of Object.entries(folders)) {
    const server = cleanUp.adopt(await startServer('holdfast', folder), (each) => each.stop());
    checkouts.set(name, { folder, grpcPort: server.port });
  }

  const sections = [];
  for (const client of ['holdfast-request', 'holdfast-fetch', 'holdfast-grpc']) {
    const samples = await runSimultaneousRounds([...checkouts.keys()], roundCount, (name) => {
      const { folder, grpcPort } = must(checkouts.get(name), 'a checkout');
      return runClient(client, client === 'holdfast-grpc' ? grpcPort : nginx.port, folder);
    });
    const rows = throughputSummaryRows(samples, baseline.version);
    sections.push({ title: client, lines: formatThroughputTable(rows, baseline.version) });
  }
  writeBenchmarkReport('calls-release', [...sections, { title: 'Method', lines: method }]);
}
