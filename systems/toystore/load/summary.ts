import type { ViolationCounter } from './history.ts';
import { hasLoadTestPassed, type LoadTestPhase, type ToystoreLoadTestResults } from './results.ts';
import type { LatencySummary } from './samples.ts';

const columns = ['count', 'avg ms', 'p50 ms', 'p99 ms'] as const;
const cellWidth = 8;

const otherClientsNotes = {
  seen: 'Other clients are buying too, so a duplicated order could not be told from theirs.',
  possible: 'If other clients bought meanwhile, they may be the cause. Stop them, or pass --others.',
} as const;

/** Formats the results as three lines per phase of the run, which fit an 80-column terminal. */
export function formatLoadTestResultsTable(parts: readonly LoadTestPhase[]): readonly string[] {
  const head = line('p', 'cache', '', columns);
  const isCompared = parts.some(({ cache }) => cache === 'off');
  const note = 'Cache off: the same again, with a front end that queries the catalog each time.';
  return [head, ...parts.flatMap(rows), ...(isCompared ? ['', note] : [])];
}

function rows({ chance, cache, lookups, orders, queries }: LoadTestPhase): readonly string[] {
  return [
    line(`${chance}`, cache, 'lookups', cellsOf(lookups.summary)),
    line('', '', 'orders', cellsOf(orders.summary)),
    line('', '', 'order queries', cellsOf(queries.summary)),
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
  const { parts, kills, errors, mismatches, violation, replicas } = results;
  const numbered = parts.reduce((sum, { queries }) => sum + queries.count, 0);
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
    if (numbered > 0) lines.push(`${counted(numbered, 'order reads', 'orders read')} back as made.`);
    const once = results.otherClients === undefined ? ', once each' : '';
    if (replicas > 0) lines.push(`The ${replicas} replicas hold the same orders${once}, in order.`);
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
