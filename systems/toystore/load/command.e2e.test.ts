import path from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { limits } from './limits.ts';
import type { LatencySummary } from './samples.ts';
import { runLoadTestCommand } from './testing/shop-visit.ts';
import { FakeToystore, type FakeToystoreFault } from './testing/store.ts';

const stores: FakeToystore[] = [];
afterAll(() => Promise.all(stores.map((store) => store.close())));

async function startStore(...args): Promise<FakeToystore> {
  const store = await FakeToystore.start(...args);
  stores.push(store);
  return store;
}

const few = { prob: '0.5', requests: '40', clients: '5' } as const;

it('reports a table, plots and JSON results, and verifies all orders', async () => {
  const store = await startStore();
  const { code, out, err, files } = await runLoadTestCommand(store, { ...few, prob: '0,0.5' });
  expect([code, err]).toEqual([0, '']);
  expect(out).toMatch(/p {2}cache +count +avg ms +p50 ms +p99 ms\n/);
  expect(out).toMatch(
    /\n {3}0 {2}on +lookups +200( +[\d.]+){3}\n +orders +0 +- +- +-\n +order queries +0 +- +- +-\n/,
  );
  expect(out).toMatch(/\n 0\.5 {2}on +lookups +200 /);
  expect(out).not.toContain('Cache off');
  for (const line of out.slice(0, out.indexOf('\n\n')).split('\n')) expect(line.length).toBeLessThan(80);
  expect(out).toContain(`${store.orders.length} orders were read back and matched the purchase.`);
  expect(out).toContain('The 3 replicas hold the same orders, once each, in order.');
  expect(out).toMatch(/\nPassed: all guarantees held\.$/);
  const { ok, parts } = JSON.parse(files['results.json']) as { ok: boolean; parts: unknown[] };
  expect(ok).toBe(true);
  const summary = { averageMs: expect.any(Number), p50Ms: expect.any(Number), p99Ms: expect.any(Number) };
  expect(parts[1]).toMatchObject({
    prob: 0.5,
    cache: 'on',
    lookups: { count: 200, ...summary },
    orders: summary,
    orderQueries: { count: parts[1].orders.count, ...summary },
  });
  // The other orders were those of the warm-up.
  expect(parts[1].orders.count).toBeGreaterThan(0.7 * store.orders.length);
  expect(files['latency-by-p.svg']).toContain('>order queries</text>');
  expect(files['latency-over-time.svg']).toContain('>slowest, ms</text>');
  for (const svg of [files['latency-by-p.svg'], files['latency-over-time.svg']]) {
    expect(svg).not.toMatch(/NaN|undefined|Infinity/);
  }
});

it('orders only toys in stock, with the given probability', async () => {
  const store = await startStore();
  const { code, out, files } = await runLoadTestCommand(store, { ...few, prob: '1', requests: '100' });
  expect(code).toBe(0);
  expect(store.orders.some(({ name }) => name === 'Sold out')).toBe(false);
  expect(out).toMatch(/\n\d+ lookups found the toy sold out, and no order followed/);
  // Two of the three toys are in stock, so about two thirds of the lookups lead to an order.
  const [{ orders }] = JSON.parse(files['results.json']).parts;
  expect(orders.count).toBeGreaterThan(280);
  expect(orders.count).toBeLessThan(390);
});

it('passes when the store already has orders', async () => {
  const store = await startStore();
  expect((await runLoadTestCommand(store, few)).code).toBe(0);
  expect((await runLoadTestCommand(store, few)).code).toBe(0);
});

const faults: readonly (readonly [FakeToystoreFault, RegExp])[] = [
  [
    'loses it',
    /Order \d+ of client \d was 1 .* and reads not found\.[\s\S]*The log of the orders is wrong:/,
  ],
  ['gives its number twice', /Number \d+ was given twice\./],
  ['takes another toy for it', /Order \d+ of client \d was 1 .* and reads 1 Sold out\./],
  ['says that it failed, and takes it', /no request explains[\s\S]*-> failed/],
  ['makes it twice', /no request explains[\s\S]*or pass --others/],
  ['answers 500', /errors, the first of them:\n {2}client \d could not order .*: 500 .*no idea/],
  ['breaks the connection', /errors, the first of them:\n {2}client \d could not order .*: UND_ERR_SOCKET/],
];

describe('the load command against a store with an intermittent order fault', () => {
  it.concurrent.each(faults)('exits with code 1 when the store %s', async (fault, expected) => {
    const store = await startStore(fault);
    const { code, err, files } = await runLoadTestCommand(store, few);
    expect(code).toBe(1);
    expect(err).toMatch(expected);
    expect(err).toMatch(/\nFAILED: a guarantee was violated, see above\.$/);
    expect(JSON.parse(files['results.json'])).toMatchObject({ ok: false });
  });
});

describe('the load command with --kill', () => {
  it('kills replicas in turn and reports which were the leader', async () => {
    const store = await startStore();
    const { code, out, killed, files } = await runLoadTestCommand(store, {
      prob: '0.5',
      seconds: '4',
      kill: '1',
      rate: '100',
    });
    expect(code).toBe(0);
    expect(killed.length).toBeGreaterThanOrEqual(2);
    expect(out).toMatch(
      /\d replicas were killed, \d as the leader: no client noticed\.\nThe slowest order/,
    );
    const { kills } = JSON.parse(files['results.json']) as {
      kills: { instance: string; wasLeader: boolean }[];
    };
    expect(kills.map(({ instance }) => instance)).toEqual(killed);
    for (const { instance, wasLeader } of kills) expect(wasLeader).toBe(instance === 'toystore-order-3');
    expect(files['latency-over-time.svg']).toContain('leader killed');
  });

  it('refuses to run unless three replicas are running', async () => {
    const store = await startStore();
    const running = runLoadTestCommand(store, { ...few, kill: '5' }, { running: false });
    await expect(running).rejects.toThrow('3 order replicas have to run, not 0. See: npx holdfast ps');
  });

  it('warns when the run ends before the first kill', async () => {
    const store = await startStore();
    const { code, err } = await runLoadTestCommand(store, { ...few, kill: '60' });
    expect([code, err]).toEqual([0, expect.stringMatching(/^It ended before a replica was killed/)]);
  });
});

it('checks an external store using only what its clients observe', async () => {
  const store = await startStore('gives its number twice');
  const elsewhere = { ...few, port: `${store.port}` };
  const { code, out, err } = await runLoadTestCommand(store, elsewhere, { running: false });
  expect([code, out]).toEqual([1, expect.stringMatching(/ 0\.5 {2}as it is /)]);
  expect(err).toMatch(/Number \d+ was given twice\./);
});

it('explains how to start the store when it is unreachable', async () => {
  const store = await startStore();
  await expect(
    runLoadTestCommand(store, { host: '127.0.0.1', port: '1' }, { running: false }),
  ).rejects.toThrow(/127\.0\.0\.1:1 did not list its toys \(ECONNREFUSED\)\. Nothing runs here: start it/);
});

it('measures latency from the scheduled start, avoiding coordinated omission', async () => {
  const store = await startStore();
  const running = runLoadTestCommand(store, { prob: '0', seconds: '2', rate: '200', clients: '2' });
  await expect.poll(() => store.asked, { interval: 5 }).toBeGreaterThan(limits.warmUpLookups + 100);
  store.delayMs = 500;
  await expect.poll(() => store.waiting, { interval: 5 }).toBe(2);
  store.delayMs = 0;
  const { files } = await running;
  const { parts } = JSON.parse(files['results.json']) as { parts: { lookups: LatencySummary }[] };
  // Two lookups were slow. Another hundred were due meanwhile and waited for part of that time.
  expect(parts[0]?.lookups.p99Ms).toBeGreaterThan(300);
  expect(parts[0]?.lookups.count).toBe(400);
});

it('ends each part of a timed run at its share of the lookups that fit in memory', async () => {
  const { lookupsMax } = limits;
  Object.assign(limits, { lookupsMax: 300 });
  onTestFinished(() => void Object.assign(limits, { lookupsMax }));
  const store = await startStore();

  const { code, err, files } = await runLoadTestCommand(store, { prob: '0,0.5', seconds: '3600' });

  expect(code).toBe(0);
  expect(err).toContain('This part ended after 150 lookups');
  const { parts } = JSON.parse(files['results.json']);
  expect(parts.map(({ lookups }) => lookups.count)).toEqual([150, 150]);
});

it('reports partial results when it is interrupted', async () => {
  const store = await startStore();
  const interruption = new AbortController();
  const running = runLoadTestCommand(
    store,
    { prob: '0.5', seconds: '60' },
    { interrupted: interruption.signal },
  );
  await expect.poll(() => store.orders.length).toBeGreaterThan(20);
  interruption.abort();
  const { code, out } = await running;
  expect(code).toBe(0);
  expect(out).toContain('The 3 replicas hold the same orders');
});

it('fails before sending load when the output folder cannot be created', async () => {
  const store = await startStore();
  await expect(
    runLoadTestCommand(store, { ...few, out: path.join(import.meta.filename, 'x') }),
  ).rejects.toThrow(/ENOTDIR/);
  expect(store.asked).toBe(0);
});
