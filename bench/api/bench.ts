import { createClient, defineApi, implement } from 'holdfast/api';
import { startServices } from 'holdfast/api/testing';
import { createCalls, fixedDiscovery, instanceAt } from 'holdfast/calls';
import { nodeHost } from 'holdfast/host/node';
import { z } from 'zod';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { runBenchmarkRounds, type ThroughputSample, throughputSummaryRows } from '../measure/rounds.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 9);
const roundMs = 1_500;
const concurrency = 64;
const timeoutMs = 10_000;

const Order = z.object({ id: z.string().min(1).max(64), item: z.string(), cents: z.int().positive() });
const Shop = defineApi('shop', { place: { http: 'POST /typed', input: Order, output: Order } });
const order = { id: 'order-1', item: 'tea', cents: 250 };

/** Measures what a contract adds to a call, in the client and the service together. */
export async function benchTypedApiOverhead(): Promise<void> {
  await using shop = await startServices([
    implement(Shop, {
      handlers: { place: async (input) => input },
      http: (app) => void app.post('/plain', async ({ body }) => body),
    }),
  ]);
  const discovery = fixedDiscovery({ shop: [instanceAt('shop', shop.address('shop'))] });
  const calls = createCalls({ host: nodeHost({ faultsAllowed: false }), discovery });
  const client = createClient(Shop, (service, request) => calls.request(service, request));
  const request = (path: string) => async () =>
    (await calls.request('shop', { method: 'POST', path, json: order, timeoutMs })).json();
  const candidates: Record<string, () => Promise<unknown>> = {
    'calls.request': request('/plain'),
    'calls.request to the typed service': request('/typed'),
    'typed call': () => client.place(order, { timeoutMs }),
  };
  const run = (name: string): Promise<ThroughputSample> =>
    measure(candidates[name] as () => Promise<unknown>);
  for (const name of Object.keys(candidates)) await run(name);
  const measured = throughputSummaryRows(
    await runBenchmarkRounds(Object.keys(candidates), rounds, run),
    'calls.request',
  );
  await calls.close();
  const cost = measured.at(-1)?.cpuRatio ?? Number.NaN;
  writeBenchmarkReport('api', [
    { title: 'A small POST', lines: formatThroughputTable(measured, 'calls.request') },
    {
      title: 'Summary',
      lines: [formatFigure(`cost of a typed call / that of calls.request`, cost.toFixed(2))],
    },
    {
      title: 'Method',
      lines: [
        `\`npm run bench -- api\`. ${concurrency} calls in flight.`,
        `Medians of ${rounds} rounds of ${roundMs} ms.`,
        'The client and the service share a process, so the CPU time is that of both. The plain route',
        'validates nothing. The typed one validates its input and its output with zod.',
      ],
    },
  ]);
}

async function measure(call: () => Promise<unknown>): Promise<ThroughputSample> {
  const [startMs, cpuBefore] = [performance.now(), process.cpuUsage()];
  let done = 0;
  const client = async (): Promise<void> => {
    for (; performance.now() < startMs + roundMs; done++) {
      if (((await call()) as typeof order).cents !== order.cents) throw new Error('The response is wrong.');
    }
  };
  await Promise.all(Array.from({ length: concurrency }, client));
  const { user, system } = process.cpuUsage(cpuBefore);
  return { perS: (done * 1_000) / (performance.now() - startMs), cpuUs: (user + system) / done };
}
