import { randomBytes, randomUUID } from 'node:crypto';
import { createHistogram } from 'node:perf_hooks';
import { parseArgs } from 'node:util';
import { nodeHost } from 'holdfast/host/node';
import { type Link, Links, type RequestOutcome } from 'holdfast/link';
import { must } from 'holdfast/std';
import { keyValueRequestKinds } from './replica/links.ts';
import { encodePutCommand } from './replica/values.ts';
import {
  linkClientWarmupMs,
  logBenchKeyCount,
  logBenchRunSeconds,
  logBenchValueBytes,
} from './settings.ts';

// This program sends writes over the binary link protocol in a closed loop. Its last line of output is a
// `LoadGeneratorResult` in JSON.
const requestTimeoutMs = 10_000;
/** Commands are encoded in advance, so that only the path to the log is measured. */
const preparedCount = 4_096;

const { values: options } = parseArgs({
  options: {
    to: { type: 'string' },
    'in-flight': { type: 'string' },
  },
});
const commands = Array.from({ length: preparedCount }, (_, at) => {
  const value = randomBytes(logBenchValueBytes).toString('base64url').slice(0, logBenchValueBytes);
  return encodePutCommand(`link-${at % logBenchKeyCount}`, Buffer.from(value));
});

const latencies = createHistogram();
const errors: Record<string, number> = {};
let operations = 0;
let isMeasuring = false;
let next = 0;

const links = new Links({
  host: nodeHost({ faultsAllowed: false }),
  // No peer connects to this address.
  address: '127.0.0.1:1',
  session: randomUUID(),
  listener: {
    up: (link) => start(link),
    down: (_, reason) => fail(reason.message),
    message: () => undefined,
  },
});
links.connect(must(options.to, 'to'));

function start(link: Link): void {
  for (let lane = 0; lane < Number(must(options['in-flight'], 'in-flight')); lane++) send(link);
  setTimeout(measure, linkClientWarmupMs);
}

function send(link: Link): void {
  const sentMs = performance.now();
  const command = commands[next++ % preparedCount] as Uint8Array;
  link.request(keyValueRequestKinds.put, command, requestTimeoutMs, (outcome) => {
    if (isMeasuring) count(outcome, performance.now() - sentMs);
    send(link);
  });
}

function count(outcome: RequestOutcome, tookMs: number): void {
  operations++;
  latencies.record(Math.max(1, Math.round(tookMs * 1_000)));
  if (outcome.kind === 'answered') return;
  const why = outcome.kind === 'refused' ? outcome.reason : outcome.kind;
  errors[why] = (errors[why] ?? 0) + 1;
}

function measure(): void {
  console.log('measuring');
  isMeasuring = true;
  const cpuBefore = process.cpuUsage();
  const fromMs = performance.now();
  setTimeout(() => {
    const seconds = (performance.now() - fromMs) / 1_000;
    const { user, system } = process.cpuUsage(cpuBefore);
    const [p50, p99, p999] = [50, 99, 99.9].map((share) => latencies.percentile(share));
    const latencyUs = { p50, p99, p999, max: latencies.max };
    console.log(JSON.stringify({ operations, seconds, cpuUs: user + system, errors, latencyUs }));
    process.exit(0);
  }, logBenchRunSeconds * 1_000);
}

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}
