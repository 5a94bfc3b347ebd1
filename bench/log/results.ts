import { loadGeneratorDescription } from '../kvs/load.ts';
import { programVersionOf } from '../kvs/results.ts';
import {
  formatComparisonTable,
  type LoadMetricsByCandidate,
  throughputRatioOf,
} from '../measure/contest.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { median } from '../measure/rounds.ts';
import { replicatedLogCandidateNames } from './candidates.ts';
import {
  linkClientWarmupMs,
  logBenchKeyCount,
  logBenchRoundCount,
  logBenchRunSeconds,
  logBenchValueBytes,
} from './settings.ts';

/** The results, by the number of writes in flight. */
export type ResultsByConcurrency = ReadonlyMap<number, LoadMetricsByCandidate>;

export function writeReplicatedLogReport(contests: ResultsByConcurrency, setting: readonly string[]): void {
  writeBenchmarkReport('log', [
    { title: 'What is compared', lines: comparison },
    ...[...contests].map(([inFlight, results]) => ({
      title: `Writes of ${logBenchValueBytes} bytes, ${inFlight} in flight`,
      lines: tableOf(results),
    })),
    { title: 'Summary', lines: summaryLines(contests) },
    { title: 'Method', lines: [...method(), ...setting] },
  ]);
}

const comparison = [
  'A small key-value store on `holdfast/replicated-log` with three replicas is compared with three etcd',
  'members. Both acknowledge a write once it is on the disks of a majority and has been applied, in one',
  'total order. etcd also keeps every version of a value, which this store does not.',
];

function tableOf(results: LoadMetricsByCandidate): readonly string[] {
  const [grpc, http] = [
    fastest(results, replicatedLogCandidateNames.grpc),
    fastest(results, replicatedLogCandidateNames.etcdHttp),
  ];
  return formatComparisonTable(results, {
    throughput: { 'the fastest gRPC': grpc, 'the fastest HTTP': http },
    cpu: ['the fastest gRPC', grpc],
  });
}

function fastest(results: LoadMetricsByCandidate, ways: readonly string[]): string {
  const perS = (name: string): number => median((results.get(name) ?? []).map((figures) => figures.perS));
  return [...ways].sort((one, other) => perS(other) - perS(one))[0] as string;
}

function summaryLines(contests: ResultsByConcurrency): readonly string[] {
  const figure = (ours: string, over: string, peers: readonly string[]): string => {
    const measured = [...contests].map(([inFlight, results]) => ({
      inFlight,
      ratio: throughputRatioOf(results, ours, fastest(results, peers)),
    }));
    const shown = measured.map(({ inFlight, ratio }) => `${ratio.toFixed(2)} with ${inFlight} in flight`);
    return formatFigure(`${ours}, throughput / etcd's fastest ${over}`, shown.join(', '));
  };
  return [
    figure(replicatedLogCandidateNames.link, 'gRPC', replicatedLogCandidateNames.grpc),
    figure(replicatedLogCandidateNames.http, 'HTTP', replicatedLogCandidateNames.etcdHttp),
  ];
}

function method(): readonly string[] {
  return [
    '`npm run bench -- log`. Three replicas and three members of ' +
      `${programVersionOf('etcd')} (the distribution's`,
    'version, not the latest) run throughout on loopback, as separate processes with their defaults.',
    `There are ${logBenchKeyCount.toLocaleString('en')} keys ` +
      `with values of ${logBenchValueBytes} characters. Only the leader of`,
    'the replicated log accepts writes, while an etcd member forwards them. etcd is therefore loaded in',
    'several ways: with a connection per request in flight or a few shared connections, and across all',
    'members or at the leader alone. The fastest way counts. The HTTP row uses a JSON route of',
    '`holdfast/service`. Load over link comes from a Node process with one link, as a service would have;',
    `it warms up for ${linkClientWarmupMs / 1_000} s in each run.`,
    ...loadGeneratorDescription,
    'After a warm-up round, each candidate runs once in each of ' +
      `${logBenchRoundCount} rounds of ${logBenchRunSeconds} s. Each round`,
    'starts with the next candidate. The tables show medians; ratios are taken within a round. CPU is the',
    "user and system time of all three servers per write; the generator's is listed separately. Failed",
    'writes do not count towards operations/s. At the end, values are read back and must be correct.',
  ];
}
