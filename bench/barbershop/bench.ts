import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout } from 'node:timers/promises';
import { createClient } from 'holdfast/client';
import { AnalyticsApi } from '../../systems/barbershop/contracts/analytics.ts';
import { AuthenApi } from '../../systems/barbershop/contracts/authen.ts';
import { BookingApi } from '../../systems/barbershop/contracts/booking.ts';
import { printedLinkIn, ServedShop } from '../../systems/barbershop/testing/served-shop.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';

const smallSize = 20_000;
const largeSize = 200_000;
const barberCount = 20;
const visitsPerDay = 8;
const rounds = 100;
const idleMs = 60_000;
const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const tomorrowMs = (Math.floor(Date.now() / dayMs) + 1) * dayMs;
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
  const first = await shop.serve();
  const joinBy = (url: string, username: string) =>
    createClient(AuthenApi, { baseUrl: first.url }).join({
      token: new URL(url).hash.slice(1),
      username,
      password: 'a long secret',
      first_name: username,
      last_name: 'B',
    });
  const headers = { authorization: `Bearer ${(await joinBy(printedLinkIn(first.lines), 'owner')).token}` };
  const authen = createClient(AuthenApi, { baseUrl: first.url, headers });
  const booking = createClient(BookingApi, { baseUrl: first.url, headers });

  await booking.saveService({ name: 'Cut', minutes: 30, cleanup_minutes: 0, price: 20, barber_ids: null });
  const week = Object.fromEntries(
    ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'].map((day) => [day, [['09:00', '19:00']]]),
  );
  const barberIds: number[] = [];
  while (barberIds.length < barberCount) {
    const { user_id: id } = await joinBy((await authen.invite({})).url, `barber-${barberIds.length}`);
    await booking.saveHours({
      id,
      hours: { time_zone: 'Europe/London', slot_minutes: 15, price: 20, week },
    });
    barberIds.push(id);
  }
  await first.stop();

  seed(join(shop.folder, 'data/booking/booking.sqlite'), barberIds, size);
  // A new warehouse reads the tables, and so finds the rows that were added without events.
  rmSync(join(shop.folder, 'data/analytics-1'), { recursive: true });
  const loading = await shop.serve();
  await createClient(AnalyticsApi, { baseUrl: loading.url, headers }).runEtl();
  await loading.stop();

  const { url, pid } = await shop.serve();
  return { pid, owner: createClient(BookingApi, { baseUrl: url, headers }) };
}

function seed(file: string, barberIds: readonly number[], size: number): void {
  using database = new DatabaseSync(file);
  const customerCount = size / 10;
  const addCustomer = database.prepare("INSERT INTO customers (id, name) VALUES (?, 'A customer')");
  const addVisit = database.prepare(`INSERT INTO appointments
    (employee_id, customer_id, starts_at_ms, ends_at_ms, state, time_zone, price, transaction_id)
    VALUES (?, ?, ?, ?, ?, 'Europe/London', 20, '')`);

  database.exec('BEGIN');
  for (let id = 1; id <= customerCount; id++) addCustomer.run(-id);
  let count = 0;
  for (let day = -size / barberCount / visitsPerDay; day < 7; day++) {
    const state = day < 0 ? 'completed' : 'confirmed';
    for (let visit = 0; visit < visitsPerDay; visit++) {
      const atMs = tomorrowMs + day * dayMs + (9 + visit) * hourMs;
      for (const id of barberIds)
        addVisit.run(id, -1 - (count++ % customerCount), atMs, atMs + hourMs / 2, state);
    }
  }
  database.exec('COMMIT');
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
