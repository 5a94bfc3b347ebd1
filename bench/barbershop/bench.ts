import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { createClient } from 'holdfast/client';
import { BookingApi } from '../../systems/barbershop/contracts/booking.ts';
import { ServedShop } from '../../systems/barbershop/testing/served-shop.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { barberCount, loadWarehouse, seedShop, tomorrowMs, visitsPerDay } from './seed.ts';

const smallSize = 20_000;
const largeSize = 200_000;
const rounds = 100;
const idleMs = 60_000;
const from = new Date(tomorrowMs).toISOString().slice(0, 10);

type Shop = Awaited<ReturnType<typeof openShop>>;

const requests: Readonly<Record<string, (shop: Shop) => Promise<unknown>>> = {
  "a week's free times for any barber": ({ owner }) => owner.times({ service_ids: [1], from }),
  'the day view': ({ owner }) => owner.calendar({ from }),
};

export async function benchBarbershop(): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const shops: Shop[] = [];
  for (const size of [smallSize, largeSize])
    shops.push(await openShop(cleanup.use(new ServedShop()), size));
  const baseline = process.env.BASELINE;
  if (baseline !== undefined) shops.push(await openBaselineShop(resolve(baseline), cleanup));
  await setTimeout(idleMs);

  const table = [
    `| past appointments | ${smallSize.toLocaleString('en')} | ${largeSize.toLocaleString('en')} |`,
    '|---|---:|---:|',
  ];
  const keyFigures: string[] = [];
  for (const [name, send] of Object.entries(requests)) {
    const [smallMs = 0, largeMs = 0, baselineMs] = await mediansMs(shops.map((shop) => () => send(shop)));
    const ratioTo = (otherMs: number): string => (largeMs / otherMs).toFixed(2);

    table.push(`| ${name}, ms | ${smallMs.toFixed(1)} | ${largeMs.toFixed(1)} |`);
    keyFigures.push(formatFigure(`${name}, time with ten times the past / time before`, ratioTo(smallMs)));
    if (baselineMs !== undefined)
      keyFigures.push(formatFigure(`${name}, time / that of 0.6.0`, ratioTo(baselineMs)));
  }

  const method = [
    `Two shops run under \`holdfast serve barbershop\` on SQLite, each with ${barberCount} barbers who have`,
    `${visitsPerDay} appointments a day, also in the coming week. Times are medians of ${rounds} requests`,
    `through the gateway, to the shops in turn, ${idleMs / 1_000} s after a restart with a loaded warehouse.`,
    '`BASELINE` names an installed checkout of 0.6.0, which runs a third shop of the larger size.',
  ];
  writeBenchmarkReport('barbershop', [
    { title: 'Results', lines: table },
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

async function openBaselineShop(root: string, cleanup: AsyncDisposableStack): Promise<Shop> {
  const released = await import(join(root, 'systems/barbershop/testing/served-shop.ts'));
  // A shop reads the configuration in the working directory.
  const ownDirectory = process.cwd();
  process.chdir(root);
  try {
    return await openShop(cleanup.use(new released.ServedShop()), largeSize);
  } finally {
    process.chdir(ownDirectory);
  }
}

async function openShop(shop: ServedShop, size: number) {
  const headers = await seedShop(shop, size);
  await loadWarehouse(shop, headers);

  const { url, pid } = await shop.serve();
  return { pid, owner: createClient(BookingApi, { baseUrl: url, headers }) };
}

async function mediansMs(requests: readonly (() => Promise<unknown>)[]): Promise<number[]> {
  const runs = requests.map((send) => ({ send, samples: [] as number[] }));
  for (let round = 0; round < rounds; round++) {
    for (const { send, samples } of runs) {
      const startMs = performance.now();
      await send();
      samples.push(performance.now() - startMs);
    }
  }
  return runs.map(({ samples }) => samples.sort((one, other) => one - other)[rounds / 2] ?? 0);
}
