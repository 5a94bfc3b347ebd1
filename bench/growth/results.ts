import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { describeScalingConclusions } from './conclusions.ts';
import type { SizeStatistics, StoreScalingSummary } from './figures.ts';
import { describeScalingMethodology } from './method.ts';
import type { ParameterSweepResults } from './pictures.ts';
import type { ParameterSweep } from './settings.ts';

export function writeStoreScalingReport(
  measured: readonly ParameterSweepResults[],
  twoCopies: StoreScalingSummary,
): void {
  writeBenchmarkReport('growth', [
    { title: 'What grows', lines: describeScalingConclusions(measured) },
    {
      title: 'Tokens',
      lines: ['![Size of tokens](growth-token.svg)', '', ...tokenTable(measured)],
    },
    {
      title: 'Replication',
      lines: ['![Bytes of replication](growth-bytes.svg)', '', ...bytesTable(measured, twoCopies)],
    },
    { title: 'Idle', lines: idleTable(measured) },
    { title: 'Summary', lines: summaryLines(measured) },
    { title: 'Method', lines: describeScalingMethodology(measured) },
  ]);
}

function tokenTable(measured: readonly ParameterSweepResults[]): string[] {
  const sizes = ({ mean, p50, p99, max }: SizeStatistics): string[] => [
    mean.toFixed(1),
    `${p50}`,
    `${p99}`,
    `${max}`,
  ];
  const head = ['mean', 'p50', 'p99', 'max', 'readers: mean', 'p50', 'p99', 'max', 'entries, max'];
  return tableOf(head, measured, ({ tokens, readersTokens, entriesMax }) => [
    ...sizes(tokens),
    ...sizes(readersTokens),
    `${entriesMax}`,
  ]);
}

function bytesTable(measured: readonly ParameterSweepResults[], twoCopies: StoreScalingSummary): string[] {
  const head = [
    'bytes/write',
    'for each other replica',
    'writes',
    'claims',
    'anti-entropy',
    'acks',
    'else',
  ];
  const cells = ({ setting, perWrite, perWriteTotal }: StoreScalingSummary): string[] => {
    const { writes, claims, antiEntropy, acks } = perWrite;
    const rest = perWriteTotal - writes - claims - antiEntropy - acks;
    const shown = [
      perWriteTotal,
      perWriteTotal / (setting.replicas - 1),
      writes,
      claims,
      antiEntropy,
      acks,
    ];
    return [...shown, rest].map(number);
  };
  return [
    ...tableOf(head, measured, cells),
    `| 3 replicas, each write confirmed by 2 disks | ${cells(twoCopies).join(' | ')} |`,
  ];
}

function idleTable(measured: readonly ParameterSweepResults[]): string[] {
  const head = ['bytes/s', 'anti-entropy', 'heartbeats', 'entries of a vector', 'pairs of claims'];
  return tableOf(head, measured, ({ idlePerS, idlePerSTotal, origins, claimPairs }) =>
    [idlePerSTotal, idlePerS.antiEntropy, idlePerS.heartbeats, origins, claimPairs].map(number),
  );
}

function tableOf(
  head: readonly string[],
  measured: readonly ParameterSweepResults[],
  cells: (figures: StoreScalingSummary) => readonly string[],
): string[] {
  const lines = [`| | ${head.join(' | ')} |`, `|---|${'---:|'.repeat(head.length)}`];
  for (const { axis, figures } of measured) {
    for (const [index, each] of figures.entries()) {
      lines.push(`| ${nameOf(axis, index)} | ${cells(each).join(' | ')} |`);
    }
  }
  return lines;
}

function nameOf({ values, label }: ParameterSweep, index: number): string {
  return `${number(values[index] ?? 0)} ${label}`;
}

/** Formats a number. Rounding errors can make a sum of shares slightly negative. */
function number(value: number): string {
  return Math.max(0, value).toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 });
}

/** The figures of token size use means, since p99 and max saturate with three replicas. */
function summaryLines(measured: readonly ParameterSweepResults[]): string[] {
  const most = Math.max(
    ...measured.flatMap(({ figures }) => figures.map((each) => each.entriesMax / each.setting.replicas)),
  );
  const compared = (
    text: string,
    name: ParameterSweep['name'],
    of: (figures: StoreScalingSummary) => SizeStatistics,
  ): string => {
    const means =
      measured.find(({ axis }) => axis.name === name)?.figures.map((each) => of(each).mean) ?? [];
    const [first, last] = [means[0], means.at(-1)] as readonly [number, number];
    const shown = `on average ${first.toFixed(1)} and ${last.toFixed(1)} bytes`;
    return formatFigure(`${text}`, shown);
  };
  return [
    formatFigure('entries of a token, by replica', `at most ${most} for each`),
    compared('tokens with 10,000 clients instead of 10', 'clients', ({ tokens }) => tokens),
    compared('tokens after 100 restarts instead of none', 'restarts', ({ tokens }) => tokens),
    compared('those of clients that only read, likewise', 'restarts', (each) => each.readersTokens),
  ];
}
