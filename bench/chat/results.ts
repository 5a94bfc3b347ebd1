import { availableParallelism } from 'node:os';
import { fileSystemOf, measureFsyncLatencyUs } from '../kvs/disk.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { throughputSummaryRows } from '../measure/rounds.ts';
import type { AuthServiceThroughput, ThroughputAndCpu } from './accounts.ts';
import { chatCandidateNames } from './candidates.ts';
import type { ChatDeliveryLatency, ChatFanOutMeasurement } from './fan-out.ts';
import * as settings from './settings.ts';

export interface ChatMeasurements {
  readonly fanOuts: readonly ChatFanOutMeasurement[];
  readonly accounts: AuthServiceThroughput;
  /** Messages stored per second, by database. */
  readonly stored: Readonly<Record<string, number>>;
  /** The data folder. */
  readonly folder: string;
  /** The one-minute load average at the start, which shows other activity on the machine. */
  readonly loadBefore: number;
}

export function writeChatReport({ fanOuts, accounts, stored, folder, loadBefore }: ChatMeasurements): void {
  const syncMs = measureFsyncLatencyUs(folder) / 1_000;
  writeBenchmarkReport('chat', [
    ...fanOuts.map((fanOut) => ({ title: titleOf(fanOut), lines: fanOutTable(fanOut) })),
    { title: 'Accounts and storage', lines: figuresTable(accounts, stored) },
    { title: 'Summary', lines: fanOuts.flatMap((fanOut) => summaryLines(fanOut, syncMs)) },
    { title: 'Method', lines: [...method(folder), loadLine(loadBefore)] },
  ]);
}

const titleOf = ({ crowd: { name, perS } }: ChatFanOutMeasurement): string =>
  `${name}, ${perS.toLocaleString('en')} messages/s`;

/** Returns the ratio of socket.io's CPU time per delivery to the named candidate's. */
const cheaperBy = ({ samples }: ChatFanOutMeasurement, name: string): number =>
  1 /
  (throughputSummaryRows(samples, chatCandidateNames.socketIo).find((row) => row.name === name)?.cpuRatio ??
    Number.NaN);

function fanOutTable(fanOut: ChatFanOutMeasurement): readonly string[] {
  const latencyOf = (name: string): ChatDeliveryLatency | undefined =>
    fanOut.latencies.find((latency) => latency.name === name);
  return [
    `| | CPU us/delivery | socket.io / it | at half load: messages/s | p50 ms | p99 ms |`,
    '|---|---:|---:|---:|---:|---:|',
    ...throughputSummaryRows(fanOut.samples, chatCandidateNames.socketIo).map(({ name, cpuUs }) => {
      const { perS = 0, p50Ms = Number.NaN, p99Ms = Number.NaN } = latencyOf(name) ?? {};
      const cells = [cpuUs.toFixed(2), cheaperBy(fanOut, name).toFixed(2), perS.toLocaleString('en')];
      return `| ${name} | ${cells.join(' | ')} | ${p50Ms.toFixed(1)} | ${p99Ms.toFixed(1)} |`;
    }),
  ];
}

function figuresTable(
  { signIns, checks }: AuthServiceThroughput,
  stored: ChatMeasurements['stored'],
): readonly string[] {
  const line = (name: string, { perS, cpuUs }: ThroughputAndCpu): string =>
    `| ${name} | ${Math.round(perS).toLocaleString('en')} | ${Math.round(cpuUs).toLocaleString('en')} |`;
  return [
    '| | a second | CPU us of authen |',
    '|---|---:|---:|',
    line('sign-ins', signIns),
    line('identity checks', checks),
    ...Object.entries(stored).map(
      ([database, perS]) => `| messages stored, ${database} | ${Math.round(perS).toLocaleString('en')} | |`,
    ),
  ];
}

function summaryLines(fanOut: ChatFanOutMeasurement, syncMs: number): readonly string[] {
  const { name } = fanOut.crowd;
  const cheaper = cheaperBy(fanOut, chatCandidateNames.durable);
  const latencyOf = (candidate: string) => fanOut.latencies.find((latency) => latency.name === candidate);
  const { p50Ms = Number.NaN, p99Ms = Number.NaN } = latencyOf(chatCandidateNames.durable) ?? {};
  const p50Ratio = p50Ms / ((latencyOf(chatCandidateNames.socketIo)?.p50Ms ?? Number.NaN) + syncMs);
  return [
    formatFigure(`${name}, socket.io's CPU / ours, durable`, cheaper.toFixed(2)),
    formatFigure(
      `${name}, our p50 / socket.io's plus one fsync of ${syncMs.toFixed(2)} ms, durable`,
      p50Ratio.toFixed(2),
    ),
    formatFigure(`${name}, p99 at half load, durable`, `${p99Ms.toFixed(1)} ms`),
  ];
}

const loadLine = (before: number): string =>
  `On ${availableParallelism()} processors the load average was ${before.toFixed(1)} before the bench.`;

function method(folder: string): readonly string[] {
  const { chatBenchRoundCount, latencyTestRoundCount, latencyTestCpuUtilization } = settings;
  const { authLoadTestSeconds, signInClientCount, tokenCheckClientCount } = settings;
  const { storageBenchBacklogLength, storageBenchRoundCount } = settings;
  const [warmupS, measuredS, storingS] = [
    settings.warmupMs,
    settings.chatMeasurementMs,
    settings.storageMeasurementMs,
  ].map((ms) => ms / 1_000);
  return [
    '`npm run bench -- chat`. Each server is one process, its members are connected over WebSockets from',
    'another one, all on loopback of this machine. A random member of a random room says something at',
    'random times, at the same rate whatever the server does; every member of the room gets it, the speaker',
    'too, and it is an error if one message is missing. socket.io has a handler that passes the message on',
    'to its room; it keeps nothing and authenticates no user. Ours is the chat service as it ships. In',
    'memory, its SQLite has no file, so that nothing outlasts the process; else a message is on the disk',
    'before any member gets it.',
    'CPU is user and system time of the server over the delivered messages:',
    `${warmupS} s to warm up, then ${chatBenchRoundCount} rounds of ${measuredS} s, ` +
      'each beginning with the next server;',
    'medians, and ratios within a round.',
    `At half load each gets as many messages as take ${latencyTestCpuUtilization * 100} % ` +
      'of a processor by that. Time',
    'runs from when a message was due until a member had it: medians of',
    `${latencyTestRoundCount} rounds of ${measuredS} s.`,
    `Accounts: load from wrk for ${authLoadTestSeconds} s, ${signInClientCount} clients who sign in,`,
    `${tokenCheckClientCount} clients that have authen verify a token.`,
    `Storage: ${storageBenchBacklogLength} messages wait at any time, of 100 chats.`,
    'Those that come while the database',
    'writes share the next transaction, as in the service. Medians of',
    `${storageBenchRoundCount} rounds of ${storingS} s.`,
    `Data is on ${fileSystemOf(folder)}; PostgreSQL is the one that tests use, with its own settings.`,
  ];
}
