import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';

const program = path.resolve(import.meta.dirname, '../../src/servers/collector/scale.bench.ts');
const records = 5_000_000;

/** The results that the measuring program prints. */
interface Figures {
  readonly perS: number;
  readonly cpuUs: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly bytesPerRecord: number;
  readonly refused: number;
  readonly lost: number;
  readonly reopenedMs: number;
  readonly searches: readonly Search[];
}

interface Search {
  readonly what: string;
  readonly found: number;
  readonly pageMs: number;
  readonly countsMs: number;
}

/** Measures the collector's ingestion rate for log records, and its query time over five million records. */
export async function benchCollector(): Promise<void> {
  console.log(`Sending ${number(records)} records; this takes some minutes ...`);
  const text = execFileSync(process.execPath, [program, String(records)], { encoding: 'utf8' });
  const figures = JSON.parse(text) as Figures;
  writeBenchmarkReport('collector', [
    { title: 'Taking log records in', lines: intake(figures) },
    { title: `Finding some of ${number(records)}`, lines: searches(figures) },
    { title: 'Summary', lines: keyFigures(figures) },
    { title: 'Method', lines: method },
  ]);
}

function intake(figures: Figures): readonly string[] {
  const { perS, cpuUs, p50Ms, p99Ms, bytesPerRecord, refused, lost, reopenedMs } = figures;
  return [
    '| | |',
    '|---|---:|',
    `| records/s | ${number(perS)} |`,
    `| processor time for each, all threads | ${cpuUs.toFixed(1)} us |`,
    `| records/s that this time allows one processor | ${number(1e6 / cpuUs)} |`,
    `| a request of 500 is on the disk, p50 | ${number(p50Ms)} ms |`,
    `| the same, p99 | ${number(p99Ms)} ms |`,
    `| on the disk, indexes included | ${number(bytesPerRecord)} bytes a record |`,
    `| requests that had to come again | ${refused} |`,
    `| acknowledged, and gone after kill -9 | ${lost} |`,
    `| from kill -9 to the first response after restart | ${number(reopenedMs)} ms |`,
  ];
}

function searches({ searches: all }: Figures): readonly string[] {
  return [
    '| what | found | first 100, ms | number, histogram and facets, ms |',
    '|---|---:|---:|---:|',
    ...all.map(
      ({ what, found, pageMs, countsMs }) =>
        `| ${what} | ${number(found)} | ${number(pageMs)} | ${number(countsMs)} |`,
    ),
  ];
}

function keyFigures({ perS, cpuUs, lost, searches: all }: Figures): readonly string[] {
  const slowest = Math.max(...all.map(({ pageMs }) => pageMs));
  const slowestCounts = Math.max(...all.map(({ countsMs }) => countsMs));
  return [
    formatFigure(`records stored`, `${number(perS)}/s`),
    formatFigure(`records stored with one processor to itself`, `${number(1e6 / cpuUs)}/s`),
    formatFigure('acknowledged and lost', `${lost} records`),
    formatFigure('the slowest search', `${number(slowest)} ms`),
    formatFigure('the slowest count', `${number(slowestCounts)} ms`),
  ];
}

const number = (value: number): string => Math.round(value).toLocaleString('en');

const method = [
  '`npm run bench -- collector`. The collector is a process of its own, as `holdfast up` starts it. Four',
  'connections send it requests of 500 records, each as soon as the one before is acknowledged, which is',
  'when it is in the file. A record has a line of eleven words, three fields and a trace that it shares',
  'with four others; requests are made beforehand. Then the collector is killed with -9 and started',
  'again, and each query runs three times: the median. No peer is measured: none that stores and',
  'searches logs comes as a package for Node.',
];
