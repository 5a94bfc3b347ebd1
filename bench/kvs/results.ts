import { execFileSync } from 'node:child_process';
import {
  type BaselineCandidatesByColumn,
  formatComparisonTable,
  throughputRatioOf,
} from '../measure/contest.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { storeCandidateNames } from './candidates.ts';
import { loadGeneratorDescription } from './load.ts';
import {
  type ThroughputComparison,
  throughputDataset,
  throughputRoundCount,
  throughputRunSeconds,
  warmupSeconds,
} from './throughput.ts';

/** The reference candidates that each table is compared with. */
const references: BaselineCandidatesByColumn = {
  throughput: {
    'etcd HTTP': storeCandidateNames.etcdHttp,
    'etcd gRPC': storeCandidateNames.etcdGrpc,
    'etcd gRPC, one connection per server': storeCandidateNames.etcdGrpcShared,
  },
  cpu: ['etcd gRPC', storeCandidateNames.etcdGrpc],
};

export function writeKvsThroughputReport(
  contests: readonly ThroughputComparison[],
  idle: Readonly<Record<string, number>>,
  setting: readonly string[],
): void {
  writeBenchmarkReport('kvs', [
    { title: 'What is compared', lines: comparison },
    ...contests.map((contest) => ({
      title: `${contest.operation.toUpperCase()}, ${contest.inFlight} in flight`,
      lines: formatComparisonTable(contest.figures, references),
    })),
    { title: 'Summary', lines: summaryLines(contests) },
    { title: 'Method', lines: [...method(idle), ...setting] },
  ]);
}

const comparison = [
  'etcd gives the stronger guarantee: its writes are linearizable and stored on the disks of a majority.',
  'kvs keeps causal order, responds from any replica, even a partitioned one, and writes to as many disks',
  'as the request specifies. The closest pairs are a kvs PUT with `copies: 2` and an etcd PUT, both durable',
  "on two of three disks, and a kvs GET and etcd's *serializable* range, both served from local state. A kvs",
  'PUT with `copies: 1` and Redis are for reference: each waits for one disk, and Redis has no replicas.',
];

function summaryLines(contests: readonly ThroughputComparison[]): readonly string[] {
  const figure = (operation: string, ours: string, over: string, peers: readonly string[]) => {
    const of = contests.filter((contest) => contest.operation === operation);
    const measured = of.map(({ inFlight, figures }) => {
      return { inFlight, ratio: Math.min(...peers.map((peer) => throughputRatioOf(figures, ours, peer))) };
    });
    const shown = measured.map(({ inFlight, ratio }) => `${ratio.toFixed(2)} with ${inFlight} in flight`);
    return formatFigure(`${operation.toUpperCase()} (${ours}), throughput / ${over}`, shown.join(', '));
  };
  const overGrpc = "etcd's fastest gRPC";
  const grpc = [storeCandidateNames.etcdGrpc, storeCandidateNames.etcdGrpcShared];
  return [
    figure('put', storeCandidateNames.kvsDurable, "etcd's HTTP", [storeCandidateNames.etcdHttp]),
    figure('put', storeCandidateNames.kvsDurable, overGrpc, grpc),
    figure('get', storeCandidateNames.kvs, "etcd's HTTP", [storeCandidateNames.etcdHttp]),
    figure('get', storeCandidateNames.kvs, overGrpc, grpc),
  ];
}

function method(idle: Readonly<Record<string, number>>): readonly string[] {
  const idling = Object.entries(idle).map(([name, share]) => `${name} ${(share * 100).toFixed(1)} %`);
  return [
    `\`npm run bench -- kvs\`. Three kvs replicas, three members of ${programVersionOf('etcd')} (the`,
    `distribution's version, not the latest) and one ${programVersionOf('redis-server')} run throughout on`,
    'loopback, as separate processes with their defaults (Redis: `appendonly yes`, `appendfsync always`).',
    `When idle they use this share of one core: ${idling.join(', ')}.`,
    `There are ${throughputDataset.keys.toLocaleString('en')} keys ` +
      `with values of ${throughputDataset.valueBytes} characters.`,
    ...loadGeneratorDescription,
    'Causal metadata is carried per wrk thread, not per connection. Redis load comes from redis-benchmark,',
    'with random keys, one fixed value, and a request count that a pilot run fits to the measured period.',
    'Each connection has one request in flight, except in the row with one connection per server, where',
    'requests share an HTTP/2 connection as those of a Go client do.',
    `Each candidate warms up for ${warmupSeconds} s per operation, ` +
      `then runs once in each of ${throughputRoundCount}`,
    `rounds of ${throughputRunSeconds} s. Each round starts with the next candidate. ` +
      'The tables show medians; ratios are',
    "taken within a round. CPU is the user and system time of all of a store's processes per operation.",
    'Failed operations do not count towards operations/s. Status 202 is a kvs write that was not confirmed',
    'on both disks in time. Before and after the rounds, 1,000 keys are read, rewritten and read back from',
    'the same server over each protocol, and all must be correct.',
  ];
}

/** Returns a program's version, such as `etcd 3.4.23`. */
export function programVersionOf(program: string): string {
  const text = execFileSync(program, ['--version'], { encoding: 'utf8' });
  const version = /(?:etcd Version: |v=)(\S+)/.exec(text)?.[1] ?? 'of an unknown version';
  return `${program.replace('-server', '')} ${version}`;
}
