import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ServiceProcess } from '../../../application/service/testing/index.ts';
import { Prng } from '../../../foundation/std/index.ts';
import { encodeOtlpLogsRequest, msToNanoseconds, type TestLogLine } from './messages.ts';

/** The results of sending many log records, a multiple of 500, as fast as the collector accepts them. */
export interface CollectorLoadTestResult {
  readonly records: number;
  readonly perS: number;
  /** The collector's CPU time per record, across all threads. */
  readonly cpuUs: number;
  /** The latency of a request of 500 records, which includes writing them to the file. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly bytesPerRecord: number;
  /** The number of requests that were shed and retried. */
  readonly refused: number;
  /** The number of acknowledged records that were missing after SIGKILL. */
  readonly lost: number;
  /** The time from the restart to the first response. */
  readonly reopenedMs: number;
  readonly searches: readonly LogSearchTimings[];
}

export interface LogSearchTimings {
  readonly what: string;
  readonly found: number;
  /** The latency of a query for the first 100 records. */
  readonly pageMs: number;
  /** The latency of a query for the count, histogram and facets. */
  readonly countsMs: number;
}

const recordsPerRequest = 500;
/** Requests are built in advance and reused, so that building them takes no CPU from the collector. */
const differentRequests = 400;
const connections = 4;
const rounds = 3;
const day = 'from=1d';

const searches: Readonly<Record<string, string>> = {
  'all of them': '',
  'one word in a thousand records': 'text=needle',
  'a word in every tenth record': 'text=timeout',
  'two words': 'text=timeout+stock',
  'a phrase': `text=${encodeURIComponent('"connection refused"')}`,
  'the beginning of a word': `text=${encodeURIComponent('nee*')}`,
  'a word, errors of one service': 'text=timeout&level=error&service=service-3',
  'errors of one instance': 'level=error&instance=service-3-1',
  'a field': 'field=user.id%3Du77',
};

export async function runCollectorLoadTest(records: number): Promise<CollectorLoadTestResult> {
  const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-collector-scale-'));
  const env = { HOLDFAST_DATA: folder, TELEMETRY_DISK_MB: '16000' };
  const collector = new ServiceProcess('src/servers/collector/main.ts', { env });
  try {
    await collector.start();
    const sent = await send(collector, records);
    const { storage } = (await collector.ask('GET', '/v1/status')).body as { storage: { bytes: number } };
    await collector.kill();
    const killedMs = performance.now();
    await collector.start();
    const { total } = (await collector.ask('GET', `/v1/logs/counts?${day}`)).body as { total: number };
    const reopenedMs = performance.now() - killedMs;
    const measured: LogSearchTimings[] = [];
    for (const [what, query] of Object.entries(searches)) {
      measured.push(await search(collector, what, query));
    }
    return {
      ...sent,
      records,
      bytesPerRecord: storage.bytes / records,
      lost: records - total,
      reopenedMs,
      searches: measured,
    };
  } finally {
    await collector.stop();
    await rm(folder, { recursive: true, force: true });
  }
}

async function send(collector: ServiceProcess, records: number) {
  const requests = Array.from({ length: differentRequests }, (_, index) => new Request(new Prng(index)));
  const tookMs: number[] = [];
  let left = records;
  let refused = 0;
  const cpuBeforeUs = cpuUsOf(collector.pid ?? 0);
  const startedMs = performance.now();
  const protobuf = { 'content-type': 'application/x-protobuf' };
  const connection = async (): Promise<void> => {
    while (left > 0) {
      left -= recordsPerRequest;
      const body = (requests[(left / recordsPerRequest) % differentRequests] as Request).bodyOf(Date.now());
      const sentMs = performance.now();
      while ((await collector.ask('POST', '/v1/logs', body, protobuf)).status !== 200) refused += 1;
      tookMs.push(performance.now() - sentMs);
    }
  };
  await Promise.all(Array.from({ length: connections }, connection));
  const elapsedMs = performance.now() - startedMs;
  tookMs.sort((a, b) => a - b);
  return {
    perS: (records / elapsedMs) * 1_000,
    cpuUs: (cpuUsOf(collector.pid ?? 0) - cpuBeforeUs) / records,
    p50Ms: tookMs[Math.floor(tookMs.length / 2)] ?? 0,
    p99Ms: tookMs[Math.floor(tookMs.length * 0.99)] ?? 0,
    refused,
  };
}

async function search(collector: ServiceProcess, what: string, query: string): Promise<LogSearchTimings> {
  const time = async (target: string): Promise<readonly [ms: number, body: object]> => {
    const all: number[] = [];
    let body = {};
    for (let round = 0; round < rounds; round++) {
      const startedMs = performance.now();
      body = (await collector.ask('GET', target)).body;
      all.push(performance.now() - startedMs);
    }
    return [all.toSorted((a, b) => a - b)[rounds >> 1] ?? 0, body];
  };
  const [pageMs] = await time(`/v1/logs?${day}&${query}`);
  const [countsMs, counts] = await time(`/v1/logs/counts?${day}&${query}`);
  return { what, found: (counts as { total: number }).total, pageMs, countsMs };
}

const words =
  'calling order service catalog timeout refused connection retry attempt user login payment shipped ' +
  'stock cache miss hit replica leader election commit append disk slow queue full drained started ready';
const vocabulary = words.split(' ');

/**
 * A reusable request with the log records of one instance, five per trace. Only their timestamps change
 * between sends.
 */
class Request {
  readonly #body: Buffer;
  readonly #timesAt: number[] = [];

  constructor(random: Prng) {
    const service = 1 + random.below(10);
    const who = { 'service.name': `service-${service}`, 'service.instance.id': `service-${service}-1` };
    let traceId = '';
    const lines = Array.from({ length: recordsPerRequest }, (_, index) => {
      if (index % 5 === 0) traceId = Buffer.from(random.bytes(16)).toString('hex');
      return { ...lineOf(random), traceId };
    });
    this.#body = Buffer.from(encodeOtlpLogsRequest(lines, who));
    const time = Buffer.alloc(8);
    time.writeBigUInt64LE(msToNanoseconds(anyTimeMs));
    for (let at = this.#body.indexOf(time); at >= 0; at = this.#body.indexOf(time, at + 8)) {
      this.#timesAt.push(at);
    }
  }

  bodyOf(timeMs: number): Buffer {
    const time = msToNanoseconds(timeMs);
    for (const at of this.#timesAt) this.#body.writeBigUInt64LE(time, at);
    return this.#body;
  }
}

const anyTimeMs = 1_234_567_890_123;

function lineOf(random: Prng): Omit<TestLogLine, 'traceId'> {
  const word = (): string => vocabulary[random.below(vocabulary.length)] ?? '';
  const rare = random.below(1_000) === 0 ? ' needle' : '';
  return {
    timeMs: anyTimeMs,
    body: `${word()} ${word()} ${word()} id=${random.below(1e6)} took ${random.below(1e3)} ms${rare}`,
    severity: random.below(100) === 0 ? 17 : 9,
    fields: {
      'http.route': '/orders/:id',
      'user.id': `u${random.below(1_000)}`,
      'http.response.status_code': 200,
    },
  };
}

/** Linux counts a process's time in ticks of 10 ms. */
function cpuUsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10_000;
}
