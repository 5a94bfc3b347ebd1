import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { parse } from 'csv-parse/sync';
import { newPostgres } from 'holdfast/database/testing/postgres';
import type { ImportRequest } from '../../systems/barbershop/contracts/transfer.ts';
import { printedLinkIn, ServedShop } from '../../systems/barbershop/testing/served-shop.ts';
import { vcardOf, workbookOf } from '../../systems/barbershop/testing/transfer/formats.ts';
import { largeImport, setUpOwner } from '../../systems/barbershop/testing/transfer/served.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { resetPeak, residentMib } from './memory.ts';

const pauseMs = 100;
const hourMs = 3_600_000;

interface Latencies {
  slowestMs: number;
  failures: number;
}

interface Workload {
  readonly name: string;
  readonly database: 'SQLite' | 'PostgreSQL';
  requestOf(rows: number): Promise<Pick<ImportRequest, 'kind' | 'file'>>;
}

const workloads: readonly Workload[] = [
  { name: 'visits as CSV', database: 'SQLite', requestOf: async (rows) => largeImport(rows) },
  { name: 'visits as CSV', database: 'PostgreSQL', requestOf: async (rows) => largeImport(rows) },
  { name: 'visits as a workbook', database: 'SQLite', requestOf: visitWorkbook },
  { name: 'customers as vCards', database: 'SQLite', requestOf: (rows) => vcards(rows, rows) },
  { name: 'namesakes as vCards', database: 'SQLite', requestOf: (rows) => vcards(rows, 1) },
];

async function visitWorkbook(rows: number): ReturnType<Workload['requestOf']> {
  const request = largeImport(rows);
  const [headings = [], ...visits] = parse(await request.file.text());
  const withDates = visits.map(([start, ...cells]) => [new Date(`${start}Z`), ...cells]);
  return { ...request, file: new File([workbookOf([headings, ...withDates])], 'visits.xlsx') };
}

async function vcards(rows: number, names: number): ReturnType<Workload['requestOf']> {
  const cards = Array.from({ length: rows }, (_, index) =>
    vcardOf(`FN:Zoë ${index % names}`, `EMAIL:zoe${index}@example.com`, `TEL:+49 171 ${5_000_000 + index}`),
  );
  return { kind: 'customers', file: new File([cards.join('')], 'customers.vcf') };
}

export async function benchBarbershopImport(): Promise<void> {
  const table = [
    '| file | rows | import, ms | before, MiB | peak, MiB | slowest read, ms | slowest booking, ms |',
    '|---|---:|---:|---:|---:|---:|---:|',
  ];
  const keyFigures: string[] = [];
  let failures = 0;

  for (const workload of workloads) {
    const label = `${workload.database}, ${workload.name}`;
    const small = await measure(workload, 2_000);
    const large = await measure(workload, 20_000);
    for (const { rows, importMs, beforeMib, peakMib, reads, bookings } of [small, large]) {
      const figures = [rows, importMs, beforeMib, peakMib, reads.slowestMs, bookings.slowestMs];
      table.push(`| ${label} | ${figures.map(Math.round).join(' | ')} |`);
      failures += reads.failures + bookings.failures;
    }

    const ratio = (large.importMs / small.importMs).toFixed(1);
    const moreMib = Math.round(large.peakMib - small.peakMib);
    keyFigures.push(formatFigure(label, `${ratio} times the time, and ${moreMib} MiB more`));
  }
  keyFigures.push(formatFigure('Other requests that failed', `${failures}`));

  const method = [
    'Each file goes into a new shop under `holdfast serve barbershop`, after a preview of 200 rows has',
    'loaded the code. Meanwhile one client reads the calendar and another books, each with pauses of',
    `${pauseMs} ms. Memory is the resident size of the process. The summary compares both sizes of a file.`,
  ];
  writeBenchmarkReport('barbershop-import', [
    { title: 'Results', lines: table },
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

async function measure({ database, requestOf }: Workload, rows: number) {
  await using cleanup = new AsyncDisposableStack();
  const postgres =
    database === 'PostgreSQL' ? cleanup.adopt(await newPostgres(), (each) => each.remove()) : undefined;
  const env = postgres && 'url' in postgres.place ? { DATABASE_URL: postgres.place.url } : {};
  const served = await cleanup.use(new ServedShop()).serve(env);
  const { id, client } = await setUpOwner(served.url, printedLinkIn(served.lines));

  let hour = Math.ceil(Date.now() / hourMs);
  const read = () => client.calendar({ from: '2020-01-02' });
  const book = () =>
    client.enter({
      employee_id: id,
      service_ids: [1],
      starts_at: new Date(++hour * hourMs).toISOString(),
      customer: { name: 'Caller' },
    });
  await Promise.all([read(), book(), client.previewImport(await requestOf(200))]);

  const request = await requestOf(rows);
  const beforeMib = residentMib(served);
  resetPeak(served);
  const done = new AbortController();
  const others = Promise.all([repeat(read, done.signal), repeat(book, done.signal)]);

  const startMs = performance.now();
  const { outcome } = await client.runImport(request).finally(() => done.abort());
  const importMs = performance.now() - startMs;
  assert.equal(outcome?.added, rows);

  const [reads, bookings] = await others;
  return { rows, importMs, beforeMib, peakMib: residentMib(served, 'VmHWM'), reads, bookings };
}

async function repeat(send: () => Promise<unknown>, signal: AbortSignal): Promise<Latencies> {
  const latencies = { slowestMs: 0, failures: 0 };
  while (!signal.aborted) {
    const startMs = performance.now();
    await send().catch(() => latencies.failures++);
    latencies.slowestMs = Math.max(latencies.slowestMs, performance.now() - startMs);
    await setTimeout(pauseMs);
  }
  return latencies;
}
