import { defineApi, defineEvent, defineJob, implement } from 'holdfast';
import { DistributedCache } from 'holdfast/cache';
import { nodeHost } from 'holdfast/host/node';
import { startServices } from 'holdfast/testing';
import { z } from 'zod';
import { cpuTrialOf, orderLinesOf, type Subject } from '../subject.ts';

const Line = z.object({ sku: z.string(), quantity: z.int(), tags: z.array(z.string()) });
const Order = z.object({ lines: z.array(Line) });
const NormalizedOrder = z.object({
  lines: z.array(Line.extend({ sku: z.string().transform((sku) => sku.toLowerCase()) })),
});

const Placed = defineEvent('orders.placed', NormalizedOrder, () => 'order');
const Ship = defineJob('ship', NormalizedOrder);

const Stock = defineApi('stock', { reserve: { input: Order, callers: ['orders'] } });
const Orders = defineApi('orders', {
  count: { input: Order },
  forward: { input: Order },
  publish: { input: NormalizedOrder },
  enqueue: { input: NormalizedOrder },
});

const dayMs = 86_400_000;

const services = [
  implement(Stock, { handlers: { reserve: async () => {} } }),
  implement(Orders, {
    uses: { stock: Stock },
    publishes: [Placed],
    jobs: { ship: { on: Ship, handle: async () => {} } },
    handlers: {
      count: async () => {},
      forward: (order, { stock }) => stock.reserve(order),
      publish: ({ lines }, { database }) =>
        database.transaction().execute(async (tx) => void (await tx.publish(Placed, { lines }))),
      enqueue: ({ lines }, { database }) =>
        database
          .transaction()
          .execute(async (tx) => void (await tx.enqueue(Ship, { lines }, { delayMs: dayMs }))),
    },
  }),
];

/** The client and the services share the process. */
const callSubjectOf = (name: string, operation: 'count' | 'forward' | 'publish' | 'enqueue'): Subject => ({
  name: `${name}, CPU`,
  unit: 'order lines',
  sizes: [10, 100],
  async prepare(size, cleanup) {
    const orders = cleanup.use(await startServices(services)).client(Orders);
    const order = { lines: orderLinesOf(size) };
    return cpuTrialOf(() => orders[operation](order, { timeoutMs: 5_000, headers: { 'x-shop': 'a' } }));
  },
});

/** Values and calls, which are checked for exact JSON, unknown options, callers and repeated transforms. */
export const valueSubjects: readonly Subject[] = [
  {
    name: 'storing a value in the cache, CPU',
    unit: 'order lines',
    sizes: [10, 100],
    async prepare(size, cleanup) {
      const { clock } = nodeHost({ faultsAllowed: false });
      const cache = await DistributedCache.open({ name: 'orders', clock, ttlMs: dayMs });
      cleanup.defer(() => cache.close());

      const order = { lines: orderLinesOf(size) };
      return cpuTrialOf(() => cache.set('order', order));
    },
  },
  callSubjectOf('a typed call with options', 'count'),
  callSubjectOf('a call that goes on to an operation with callers', 'forward'),
  callSubjectOf('a call that publishes its transformed input', 'publish'),
  callSubjectOf('a call that enqueues its transformed input', 'enqueue'),
];
