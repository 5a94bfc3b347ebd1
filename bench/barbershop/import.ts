import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { printedLinkIn, ServedShop } from '../../systems/barbershop/testing/served-shop.ts';
import { largeImport, setUpOwner } from '../../systems/barbershop/testing/transfer/served.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { resetPeak, residentMib } from './memory.ts';

const pauseMs = 100;
const hourMs = 3_600_000;

interface Latencies {
  slowestMs: number;
  failures: number;
}

export async function benchBarbershopImport(): Promise<void> {
  const table = [
    '| database | rows | import, ms | before, MiB | peak, MiB | slowest read, ms | slowest booking, ms |',
    '|---|---:|---:|---:|---:|---:|---:|',
  ];
  const keyFigures: string[] = [];

  for (const database of ['SQLite', 'PostgreSQL']) {
    const small = await measure(database, 2_000);
    const large = await measure(database, 20_000);
    for (const { rows, importMs, beforeMib, peakMib, reads, bookings } of [small, large]) {
      const figures = [rows, importMs, beforeMib, peakMib, reads.slowestMs, bookings.slowestMs];
      table.push(`| ${database} | ${figures.map(Math.round).join(' | ')} |`);
    }

    const ratio = large.importMs / small.importMs;
    const moreMib = Math.round(large.peakMib - small.peakMib);
    const failures = large.reads.failures + large.bookings.failures;
    keyFigures.push(
      formatFigure(`${database}, time of the larger file / the smaller`, ratio.toFixed(1)),
      formatFigure(`${database}, more memory for the larger file`, `${moreMib} MiB`),
      formatFigure(`${database}, other requests that failed`, `${failures}`),
    );
  }

  const method = [
    'Each file of appointments goes into a new shop under `holdfast serve barbershop`, after a preview of',
    '200 rows has loaded the code. Meanwhile one client reads the calendar and another books, each with',
    `pauses of ${pauseMs} ms. Memory is the resident size of the process. The summary compares both files.`,
  ];
  writeBenchmarkReport('barbershop-import', [
    { title: 'Results', lines: table },
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

async function measure(database: string, rows: number) {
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
  await Promise.all([read(), book(), client.previewImport(largeImport(200))]);

  const request = largeImport(rows);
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
