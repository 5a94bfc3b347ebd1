import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type DatabasePlace, openDatabase, sql } from 'holdfast/database';
import { nodeHost } from 'holdfast/host/node';
import { must } from 'holdfast/std';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { runBenchmarkRounds, type ThroughputSummaryRow, throughputSummaryRows } from '../measure/rounds.ts';
import {
  measureShopOrderThroughput,
  type RunningShop,
  type ShopStorageConfig,
  shopDatabaseUrlOf,
  startPostgres,
  startShopUnderSupervisor,
} from './shops.ts';

type Engine = 'SQLite' | 'PostgreSQL';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 5);
const ordersPerRound = 1_000;
const placedOrders = 5_000;
const rowsPerStatement = 5_000;
const sizes = { '10,000 orders': 10_000, '1,000,000 orders': 1_000_000 };
const [small = '', large = ''] = Object.keys(sizes);

/**
 * SQL that bulk-inserts the rows that orders create in each database. The mail service creates its own rows
 * from the events.
 */
const fills = {
  orders: [
    "INTO orders SELECT id, id || '@example.com', 250, id FROM ids",
    `INTO holdfast_orders_log SELECT ids.id, ids.id, created, version, state, due, finished, data
      FROM ids, (SELECT * FROM holdfast_orders_log LIMIT 1) AS sample`,
    `INTO holdfast_events (service, name, trace, created, key, hash, payload, uid)
      SELECT service, name, NULL, created, '=' || ids.id, hash,
        '{"id":"' || ids.id || '","email":"' || ids.id || '@example.com","cents":250}', ids.id
      FROM ids, (SELECT * FROM holdfast_events LIMIT 1) AS sample`,
  ],
  payments: [
    'INTO charges (id, cents) SELECT id, 250 FROM ids',
    `INTO holdfast_idempotency SELECT service, '["charge",null,"' || ids.id || '"]', fingerprint, created,
      response FROM ids, (SELECT * FROM holdfast_idempotency LIMIT 1) AS sample`,
  ],
};

/** Compares a shop that has stored a million orders with one that has stored few. */
export async function benchShopWithMillionOrders(): Promise<void> {
  using folder = fs.mkdtempDisposableSync(path.join(tmpdir(), 'holdfast-bench-shop-'));
  const results: [Engine, ThroughputSummaryRow[]][] = [];
  for (const engine of ['SQLite', 'PostgreSQL'] as const) {
    results.push([engine, await compare(engine, folder.path)]);
  }
  const keyFigures = results.map(([engine, measured]) => {
    const ratio = measured.at(-1)?.ratio ?? Number.NaN;
    const text = `on ${engine}, the share of the throughput that remains with ${large}`;
    return formatFigure(text, ratio.toFixed(2));
  });
  writeBenchmarkReport('shop-growth', [
    ...results.map(([engine, measured]) => ({
      title: engine,
      lines: formatThroughputTable(measured, small),
    })),
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

async function compare(engine: Engine, folder: string): Promise<ThroughputSummaryRow[]> {
  await using stack = new AsyncDisposableStack();
  const postgres = engine === 'SQLite' ? undefined : await startPostgres();
  stack.defer(() => postgres?.remove());

  const shops = new Map<string, RunningShop>();
  for (const [name, size] of Object.entries(sizes)) {
    const place = { folder, postgres, name: `shop_${size}` };
    const shop = stack.use(await startShopUnderSupervisor(place));
    shops.set(name, shop);
    await fill(shop, place, size);
  }

  const measure = (name: string) =>
    measureShopOrderThroughput(must(shops.get(name), 'a shop'), ordersPerRound, postgres);
  return throughputSummaryRows(await runBenchmarkRounds([small, large], rounds, measure), small);
}

async function fill(shop: RunningShop, place: ShopStorageConfig, size: number): Promise<void> {
  const engine: Engine = place.postgres === undefined ? 'SQLite' : 'PostgreSQL';
  const placeOf = (service: string): DatabasePlace =>
    engine === 'SQLite'
      ? { file: `${shop.dataFolder}/data/${service}/${service}.sqlite` }
      : { url: shopDatabaseUrlOf(place, service) };
  const open = (service: string) =>
    openDatabase(placeOf(service), { host: nodeHost({ faultsAllowed: false }) });
  const id = engine === 'SQLite' ? 'lower(hex(randomblob(16)))' : 'md5(random()::text)';
  const ids = `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rowsPerStatement}),
    ids AS MATERIALIZED (SELECT ${id} AS id FROM n)`;
  await shop.customers.order(placedOrders - ordersPerRound);
  for (const [service, inserts] of Object.entries(fills)) {
    await using database = await open(service);
    for (let stored = placedOrders; stored < size; stored += rowsPerStatement) {
      for (const insert of inserts) await sql.raw(`${ids} INSERT ${insert}`).execute(database);
    }
  }
  await using mail = await open('mail');
  const mails = sql<{ count: number }>`SELECT count(*) AS count FROM mails`;
  while (((await mails.execute(mail)).rows[0]?.count ?? 0) < size - ordersPerRound) await setTimeout(2_000);
  await shop.customers.order(ordersPerRound);
}

const method = [
  '`npm run bench -- shop-growth`. Two shops run under `up` as in [the shop benchmark](shop.md), and are',
  `loaded in turn: medians of ${rounds} rounds of ${ordersPerRound} orders.`,
  `In each, ${placedOrders} are placed.`,
  'The rest are inserted by SQL, with random ids, into the tables that an order writes: orders, sagas,',
  'events, charges and idempotency keys. The mail service handles all of those events beforehand.',
];
