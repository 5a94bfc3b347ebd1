import { execFile } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { must } from 'holdfast/std';
import { type LoadGeneratorResult, latencyPercentilesOf } from '../measure/contest.ts';
import { requireProgram } from '../measure/programs.ts';
import { requestJson } from './stores/request.ts';
import {
  benchKeyAtIndex,
  encodeEtcdGrpcRequest,
  grpcHeaders,
  type KeyValueDataset,
  keyValueHttpRequest,
  type StoreLoadTarget,
  verifiableValueForKey,
} from './wire.ts';

const script = path.join(import.meta.dirname, 'load.lua');
/** The maximum number of HTTP/2 streams per connection. It is below etcd's limit. */
const streamsMax = 100;
const pilotRequests = 10_000;
const tickUs = 10_000;

export interface KeyValueLoadOptions extends KeyValueDataset {
  readonly operation: 'put' | 'get';
  /** The number of requests in flight. It is rounded so that every server gets the same number. */
  readonly inFlight: number;
  /** The duration of the load. It must be a whole number, as wrk requires. */
  readonly seconds: number;
  /** gRPC only: requests share as few connections as possible, instead of having one each. */
  readonly sharesConnections?: boolean;
}

/** A generator prepares its files in `folder`, and calls `start` just before the measured load. */
type Generator = (
  target: StoreLoadTarget,
  load: KeyValueLoadOptions,
  folder: string,
  start: () => void,
) => Promise<Omit<LoadGeneratorResult, 'cpuUs'>>;

/**
 * Runs a closed-loop load with the protocol's standard load generator. `measuring` is called when the
 * measured load starts.
 */
export async function generateKeyValueLoad(
  target: StoreLoadTarget,
  load: KeyValueLoadOptions,
  measuring?: () => void,
): Promise<LoadGeneratorResult> {
  using folder = mkdtempDisposableSync(path.join(tmpdir(), 'holdfast-load-'));
  const generator = { kvs: wrk, 'etcd-json': wrk, 'etcd-grpc': h2load, redis: redisBenchmark }[
    target.protocol
  ];
  let beforeUs = 0;
  const result = await generator(target, load, folder.path, () => {
    beforeUs = childrenCpuUs();
    measuring?.();
  });
  if (!(result.operations > 0)) throw new Error(`No request to ${target.addresses} completed.`);
  return { ...result, cpuUs: childrenCpuUs() - beforeUs };
}

const wrk: Generator = async (
  target,
  { operation, keys, valueBytes, inFlight, seconds },
  folder,
  start,
) => {
  requireProgram('wrk', 'wrk');
  const { addresses, isCausal } = target;
  const lines = Array.from({ length: keys }, (_, index) => {
    const key = benchKeyAtIndex(target, index);
    const request = keyValueHttpRequest(
      target,
      key,
      operation === 'put' ? verifiableValueForKey(key, valueBytes) : undefined,
    );
    return `${request.method} ${request.path} ${request.body}\n`;
  });
  const file = path.join(folder, 'requests');
  writeFileSync(file, lines.join(''));
  const connections = Math.round(inFlight / addresses.length) * addresses.length;
  const args = [
    ...[`-t${addresses.length}`, `-c${connections}`, `-d${seconds}s`, '--timeout', '20s', '-s', script],
    ...[
      `http://${addresses[0]}`,
      '--',
      file,
      operation === 'get' ? valueBytes : 0,
      isCausal ? 'causal' : 'plain',
    ],
  ];
  start();
  const output = await run(
    'wrk',
    args,
    Object.fromEntries(addresses.map((to, at) => [`SERVER_${at + 1}`, to])),
  );
  return JSON.parse(output.slice(output.indexOf('{')));
};

/** h2load cannot see grpc-status, so etcd's revision confirms writes and the response bytes confirm reads. */
const h2load: Generator = async (target, load, folder, start) => {
  requireProgram('h2load', 'nghttp2-client');
  const { addresses } = target;
  const perServer = Math.round(load.inFlight / addresses.length);
  const connections = load.sharesConnections ? Math.ceil(perServer / streamsMax) : perServer;
  const loadOne = async (address: string, at: number) => {
    const key = benchKeyAtIndex(target, randomInt(load.keys));
    const request = encodeEtcdGrpcRequest(
      key,
      load.operation === 'put' ? verifiableValueForKey(key, load.valueBytes) : undefined,
    );
    const [body, log] = [path.join(folder, `body-${at}`), path.join(folder, `log-${at}`)];
    writeFileSync(body, request.body);
    const output = await run('h2load', [
      ...['-c', connections, '-m', Math.round(perServer / connections), '-D', load.seconds, '-d', body],
      ...Object.entries(grpcHeaders).flatMap(([name, value]) => ['-H', `${name}: ${value}`]),
      ...[`--log-file=${log}`, `http://${address}${request.path}`],
    ]);
    return { log, bytes: numberIn(output, /\((\d+)\) data/) };
  };
  const revision = async (): Promise<number> => {
    const { header } = await requestJson(`http://${addresses[0]}/v3/kv/range`, { key: btoa('any') });
    return Number((header as { readonly revision: string }).revision);
  };
  const before = await revision();
  start();
  const runs = await Promise.all(addresses.map(loadOne));
  const errors: Record<string, number> = {};
  const tookUs: number[] = [];
  for (const { log } of runs) {
    for (const [, status = '', us] of readFileSync(log, 'utf8').matchAll(/\t(\S+)\t(\d+)/g)) {
      tookUs.push(Number(us));
      if (status !== '200') errors[status] = (errors[status] ?? 0) + 1;
    }
  }
  const confirmed =
    load.operation === 'put'
      ? (await revision()) - before
      : runs.reduce((sum, { bytes }) => sum + bytes, 0) / load.valueBytes;
  const succeeded = Object.values(errors).reduce((rest, count) => rest - count, tookUs.length);
  if (confirmed < succeeded) errors.unconfirmed = Math.ceil(succeeded - confirmed);
  return {
    operations: tookUs.length,
    seconds: load.seconds,
    errors,
    latencyUs: latencyPercentilesOf(tookUs),
  };
};

/** redis-benchmark takes a count, not a duration, so a pilot run finds the rate. An error reply ends it. */
const redisBenchmark: Generator = async ({ addresses }, load, _, start) => {
  requireProgram('redis-benchmark', 'redis-tools');
  const { hostname, port } = new URL(`redis://${addresses[0]}`);
  const key = 'key-__rand_int__';
  const command =
    load.operation === 'put' ? ['SET', key, verifiableValueForKey('any', load.valueBytes)] : ['GET', key];
  const send = (count: number): Promise<string> =>
    run('redis-benchmark', [
      '-h',
      hostname,
      '-p',
      port,
      '-c',
      load.inFlight,
      '-r',
      load.keys,
      '-n',
      count,
      ...command,
    ]);
  const rate = /throughput summary: ([\d.]+)/;
  const operations = Math.ceil(numberIn(await send(pilotRequests), rate) * load.seconds);
  start();
  const output = await send(operations);
  const us = (pattern: RegExp): number => 1_000 * numberIn(output, pattern);
  // The columns of the summary are avg, min, p50, p95, p99 and max.
  const column = (at: number): number => us(new RegExp(`p99 +max\\s+(?:\\S+ +){${at}}(\\S+)`));
  const latencyUs = {
    p50: column(2),
    p99: column(4),
    p999: us(/(?:99\.9|100\.0)\d+% <= (\S+)/),
    max: column(5),
  };
  return { operations, seconds: operations / numberIn(output, rate), errors: {}, latencyUs };
};

async function run(program: string, args: readonly (string | number)[], env = {}): Promise<string> {
  return (await promisify(execFile)(program, args.map(String), { env: { ...process.env, ...env } })).stdout;
}

function numberIn(output: string, pattern: RegExp): number {
  return Number(must(pattern.exec(output)?.[1], `${pattern} matches the output:\n${output}`));
}

/** User and system time of the child processes that have ended: cutime and cstime in proc(5). */
function childrenCpuUs(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) * tickUs;
}

/**
 * The description of the load generators, for the method section of every benchmark report that uses them.
 */
export const loadGeneratorDescription = [
  'Load is a closed loop over persistent connections, with the requests in flight rounded to the same',
  'number per server. Opening the connections is part of the measured period. HTTP load comes from wrk,',
  'with one thread per server and random keys. gRPC load comes from one h2load process per server. h2load',
  'sends a fixed body, so each process uses a single key. It cannot see grpc-status, so the benchmark checks',
  "that etcd's revision advanced by the number of writes, and that reads returned enough bytes. wrk adds",
  'samples for the requests that a slow response held back and h2load does not, so percentiles are',
  'comparable only between rows with the same generator.',
];
