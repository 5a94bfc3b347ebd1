import { compareCacheModes, type Spread } from './comparison.ts';
import type { ViolationCounter } from './history.ts';
import { hasLoadTestPassed, type LoadTestPhase, type ToystoreLoadTestResults } from './results.ts';
import type { LatencySummary } from './samples.ts';

const columns = ['count', 'avg ms', 'p50 ms', 'p99 ms'] as const;
const cellWidth = 8;

const otherClientsNotes = {
  seen: 'Other clients are buying too, so a duplicated order could not be told from theirs.',
  possible: 'If other clients bought meanwhile, they may be the cause. Stop them, or pass --others.',
} as const;

/** Formats the results as a few lines per phase of the run, which fit an 80-column terminal. */
export function formatLoadTestResultsTable(results: ToystoreLoadTestResults): readonly string[] {
  const { parts } = results;
  const head = line('p', 'cache', '', columns);
  return [head, ...parts.flatMap(rows), ...comparisonLines(results), ...clientLines(results)];
}

function rows({ chance, cache, lookups, hits, misses, orders, queries }: LoadTestPhase): readonly string[] {
  const byCacheStatus = [
    line('', '', '  hits', cellsOf(hits.summary)),
    line('', '', '  misses', cellsOf(misses.summary)),
  ];
  return [
    line(`${chance}`, cache, 'lookups', cellsOf(lookups.summary)),
    ...(hits.count + misses.count > 0 ? byCacheStatus : []),
    line('', '', 'orders', cellsOf(orders.summary)),
    line('', '', 'order queries', cellsOf(queries.summary)),
  ];
}

function comparisonLines({ parts, stores }: ToystoreLoadTestResults): readonly string[] {
  if (!parts.some(({ cache }) => cache === 'off')) return [];
  const note = ['', 'Cache off: the same again, with a front end that queries the catalog each time.'];
  const comparisons = compareCacheModes(parts);
  if (comparisons.length === 0) return note;

  const row = (chance: string, hitRate: string, lookups: string, orders: string): string =>
    `${chance.padStart(4)}  ${hitRate.padStart(8)}  ${lookups.padEnd(21)}  ${orders}`;
  return [
    ...note,
    stores > 1
      ? 'Each mode had a private store, with stock that does not run out.'
      : 'Both modes shared the running catalog, so all orders waited for invalidation.',
    'Time with the cache / time without, as the median of the rounds, with quartiles:',
    row('p', 'hit rate', 'lookups', 'orders'),
    ...comparisons.map(({ chance, hitRate, lookups, orders }) =>
      row(`${chance}`, `${Math.round(100 * hitRate)} %`, spreadText(lookups), spreadText(orders)),
    ),
  ];
}

function spreadText(spread: Spread | undefined): string {
  if (spread === undefined) return '-';
  return `${spread.median.toFixed(2)} (${spread.low.toFixed(2)} to ${spread.high.toFixed(2)})`;
}

function clientLines({ parts, clientCpuMs }: ToystoreLoadTestResults): readonly string[] {
  const counts = parts.map(({ lookups, orders, queries }) => lookups.count + orders.count + queries.count);
  const requests = counts.reduce((sum, count) => sum + count, 0);
  if (requests === 0) return [];

  const eachMs = latencyText(clientCpuMs / requests);
  return [
    '',
    `The clients used ${eachMs} ms of CPU for each request. They share one thread,`,
    'so each latency includes that time, and some waiting for the other clients.',
  ];
}

function line(chance: string, cache: string, what: string, cells: readonly string[]): string {
  const padded = cells.map((text) => text.padStart(cellWidth)).join('');
  return `${chance.padStart(4)}  ${cache.padEnd(8)}  ${what.padEnd(13)}${padded}`;
}

function cellsOf({ count, averageMs, p50Ms, p99Ms }: LatencySummary): readonly string[] {
  return [`${count}`, ...[averageMs, p50Ms, p99Ms].map(latencyText)];
}

function latencyText(ms: number | null): string {
  if (ms === null) return '-';
  return ms < 10 ? ms.toFixed(2) : ms < 100 ? ms.toFixed(1) : ms.toFixed(0);
}

/** Returns the conclusions, one sentence per line. */
export function loadTestSummaryLines(results: ToystoreLoadTestResults): readonly string[] {
  const { parts, kills, errors, mismatches, violation, replicas, ordersRead } = results;
  const lines: string[] = [];
  const buying = parts.filter(({ chance }) => chance > 0);
  const soldOut = buying.reduce((sum, part) => sum + part.soldOut, 0);
  if (soldOut > 0) {
    const found = counted(soldOut, 'lookup', 'lookups');
    lines.push(`${found} found the toy sold out, and no order followed: compare rows with as many orders.`);
  }
  if (kills.length > 0) {
    const leaders = kills.filter(({ wasLeader }) => wasLeader).length;
    const slowestMs = Math.max(0, ...parts.map(({ orders }) => orders.summary.maxMs ?? 0));
    const noticed = errors.count === 0 ? 'no client noticed' : 'clients noticed';
    const killed = `${counted(kills.length, 'replica was', 'replicas were')} killed`;
    lines.push(`${killed}, ${leaders} as the leader: ${noticed}.`);
    if (slowestMs > 0) lines.push(`The slowest order took ${latencyText(slowestMs)} ms.`);
  }
  if (hasLoadTestPassed(results)) {
    if (ordersRead > 0) {
      lines.push(`${counted(ordersRead, 'order was', 'orders were')} read back and matched the purchase.`);
    }
    const once = results.otherClients === undefined ? ', once each' : '';
    const where = results.stores > 1 ? ' of each store' : '';
    if (replicas > 0) lines.push(`The ${replicas} replicas${where} hold the same orders${once}, in order.`);
  }
  const list = ({ first, count }: ViolationCounter, one: string, many: string): void => {
    if (count > 0) lines.push(`${counted(count, one, many)}, the first of them:`, ...indented(first));
  };
  list(errors, 'error', 'errors');
  list(mismatches, 'mismatch', 'mismatches');
  if (violation !== undefined) lines.push('The log of the orders is wrong:', ...indented(violation.lines));
  if (results.otherClients !== undefined) lines.push(otherClientsNotes[results.otherClients]);
  return lines;
}

function counted(count: number, one: string, many: string): string {
  return `${count.toLocaleString('en')} ${count === 1 ? one : many}`;
}

const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);
