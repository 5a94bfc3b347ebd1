import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { countCorruptKeys, createKeyValueBenchClient, fillStore } from './client.ts';
import { generateKeyValueLoad } from './load.ts';
import { startEtcd } from './stores/etcd.ts';
import { startKvs } from './stores/kvs.ts';
import { startRedis } from './stores/redis.ts';
import { benchKeyAtIndex, type StoreLoadTarget, verifiableValueForKey } from './wire.ts';

const dataset = { keys: 50, valueBytes: 256 };
const load = { ...dataset, inFlight: 4, seconds: 1 };
const has = (program: string): boolean => spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;

it.for([
  ['kvs', startKvs, ['wrk']],
  ['etcd-json', startEtcd, ['wrk', 'etcd']],
  ['etcd-grpc', startEtcd, ['h2load', 'etcd']],
  ['redis', startRedis, ['redis-benchmark', 'redis-server']],
] as const)(
  '%s: fills, measures, and detects wrong values',
  async ([protocol, start, programs], { skip }) => {
    skip(!programs.every(has), `needs ${programs.join(' and ')}`);
    const folder = mkdtempDisposableSync(path.join(tmpdir(), 'holdfast-load-test-'));
    onTestFinished(() => folder.remove());
    const store = await start(folder.path, 2);
    onTestFinished(() => store.stop());
    const target: StoreLoadTarget = {
      protocol,
      addresses: store.addresses,
      keyDigits: 12,
      copies: 2,
      isCausal: true,
    };
    expect(await countCorruptKeys(target, dataset)).toBe(dataset.keys);
    if (protocol !== 'redis') {
      expect((await generateKeyValueLoad(target, { ...load, operation: 'get' })).errors).not.toEqual({});
    }
    await fillStore(target, dataset);
    for (const operation of ['put', 'get'] as const) {
      const result = await generateKeyValueLoad(target, {
        ...load,
        operation,
        sharesConnections: operation === 'get',
      });
      expect(result.errors).toEqual({});
      const { p50, p99, p999, max } = result.latencyUs;
      expect(0 < p50 && p50 <= p99 && p99 <= p999 && p999 <= max).toBe(true);
    }
    const first = { ...target, addresses: store.addresses.slice(0, 1) };
    expect(await countCorruptKeys(first, dataset)).toBe(0);
    using client = createKeyValueBenchClient(target, store.addresses[0] as string);
    await client.send(
      benchKeyAtIndex(target, 0),
      `${verifiableValueForKey(benchKeyAtIndex(target, 0), dataset.valueBytes - 1)}!`,
    );
    await client.send(benchKeyAtIndex(target, 1), verifiableValueForKey('foreign', dataset.valueBytes));
    expect(await countCorruptKeys(first, dataset)).toBe(protocol === 'redis' ? 1 : 2);
  },
);

it.for([true, false])('wrk reaches each server and counts 202; causal: %s', async (isCausal, { skip }) => {
  skip(!has('wrk'), 'needs wrk');
  const seen = new Set<string>();
  const listen = async (name: string): Promise<string> => {
    const server = createServer(async (request, response) => {
      const body = JSON.parse(await text(request));
      seen.add(`${name} ${body.copies} ${body['causal-metadata']}`);
      response.writeHead(202).end(JSON.stringify({ 'causal-metadata': name }));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  const target: StoreLoadTarget = {
    protocol: 'kvs',
    addresses: [await listen('a'), await listen('b')],
    copies: 2,
    isCausal,
  };
  const { errors, operations } = await generateKeyValueLoad(target, { ...load, operation: 'put' });
  expect(errors).toEqual({ 202: operations });
  expect(seen).toEqual(new Set(['a 2 null', 'b 2 null', ...(isCausal ? ['a 2 a', 'b 2 b'] : [])]));
});
