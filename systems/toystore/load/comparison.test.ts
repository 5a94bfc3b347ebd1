import { expect, it } from 'vitest';
import { compareCacheModes } from './comparison.ts';
import { ClientRequestHistory } from './history.ts';
import { PhaseRunner } from './phases.ts';
import { parseLoadTestSettings } from './settings.ts';

/** Runs the phases against two front ends in memory. Returns them, and who got each request. */
async function measure(options) {
  const requests = [];
  const clientHistory = new ClientRequestHistory();
  let lookupCount = 0;
  const frontEndOf = (cache) => {
    const respond = async (kind, data, more) => {
      requests.push(`${cache} ${kind}`);
      return { status: 200, data, problem: '', ...more };
    };
    const lookUp = (name) => {
      const isCacheHit = cache === 'on' ? lookupCount++ % 4 === 0 : undefined;
      return respond('lookup', { name, quantity: 9 }, { isCacheHit });
    };
    const order = () => respond('order', { order_number: 0 });
    const query = () => respond('query', { number: 0, name: 'Tux', quantity: 1 });
    return { cache, toys: ['Tux'], store: { lookUp, order, query }, clientHistory };
  };
  const settings = parseLoadTestSettings({ clients: '1', ...options });
  const runner = new PhaseRunner({
    context: { interrupted: new AbortController().signal, progress() {} },
    settings,
    frontEnds: ['on', 'off'].map(frontEndOf),
  });

  await runner.warmUp();
  const warmUp = new Set(requests.splice(0));
  return { warmUp, requests, parts: await runner.measure() };
}

it('warms both front ends up with lookups and orders', async () => {
  const { warmUp } = await measure({ prob: '0.5', requests: '100' });

  expect([...warmUp]).toEqual(expect.arrayContaining(['on lookup', 'on order', 'off lookup', 'off order']));
});

it('orders nothing, even to warm up, if no order was asked for', async () => {
  const { warmUp } = await measure({ prob: '0', requests: '100' });

  expect([...warmUp]).toEqual(['on lookup', 'off lookup']);
});

it('lets the front ends take turns, and each go first as often', async () => {
  const { requests } = await measure({ prob: '0', requests: '40' });

  const rounds = requests.filter((_, index) => index % 10 === 0).map((request) => request.split(' ')[0]);
  expect(rounds).toEqual(['on', 'off', 'off', 'on', 'on', 'off', 'off', 'on']);
});

it('makes every requested lookup, and counts hits and misses apart', async () => {
  const { parts } = await measure({ prob: '0', requests: '108' });

  expect(parts.map(({ lookups, hits, misses }) => [lookups.count, hits.count, misses.count])).toEqual([
    [108, 27, 81],
    [108, 0, 0],
  ]);
  expect(compareCacheModes(parts)).toMatchObject([{ hitRate: 0.25, orders: undefined }]);
});

it('interleaves the probabilities, and lets each go first as often', async () => {
  const { requests, parts } = await measure({ prob: '0,1', requests: '20' });

  const lookups = requests.flatMap((request, index) => (request === 'on lookup' ? [index] : []));
  const chances = lookups.map((index) => Number(requests[index + 1] === 'on order'));
  expect(chances.filter((_, index) => index % 10 === 0)).toEqual([0, 1, 1, 0]);
  expect(parts.map(({ chance, orders }) => [chance, orders.count])).toEqual([
    [0, 0],
    [0, 0],
    [1, 20],
    [1, 20],
  ]);
});

it('is not misled by one slow round, or by a round without orders', () => {
  const phaseOf = (cache, averagesMs) => ({
    cache,
    lookups: { count: 1 },
    hits: { count: 0 },
    rounds: averagesMs.map((averageMs) => ({ lookups: { averageMs: 1 }, orders: { averageMs } })),
  });

  const [{ orders }] = compareCacheModes([
    phaseOf('on', [2, 90, 4, null, 3, 2]),
    phaseOf('off', [2, 3, 4, 3, 2, 4]),
  ]);

  expect(orders).toEqual({ low: 1, median: 1, high: 1.5 });
});
