import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { DatabasePlace } from 'holdfast/database';
import { PostgresCluster } from 'holdfast/database/testing/postgres';
import { must } from 'holdfast/std';
import { Pool } from 'undici';
import { cpuUsOf } from '../measure/child.ts';
import { freePorts } from '../measure/ports.ts';
import type { Sample } from '../measure/rounds.ts';
import { type RunningTopology, withTopology } from '../measure/topology.ts';

export const customers = 32;
const firstOrders = { count: 500, customers: 4 };
const services = ['orders', 'payments', 'mail'];

export type Engine = 'SQLite' | 'PostgreSQL';

export interface ShopSample extends Sample {
  /** CPU time per order in microseconds, by service. */
  readonly cpuUsOf: Readonly<Record<string, number>>;
}

export interface Shop {
  /** Places orders through the gateway, and waits until the mail of the last ones is stored. */
  order(count: number): Promise<ShopSample>;
  /** Begins with few customers, because transactions on nearly empty tables conflict until some time out. */
  warmUp(count: number): Promise<void>;
  placeOf(service: string): DatabasePlace;
}

/** Runs the project that `holdfast init` writes, from the checkout at `root`, for as long as `use` takes. */
export async function withShop<Result>(
  { root, engine, folder }: { readonly root: string; readonly engine: Engine; readonly folder: string },
  use: (shop: Shop) => Promise<Result>,
): Promise<Result> {
  const postgres = engine === 'PostgreSQL' ? await PostgresCluster.start({ replicas: 0 }) : undefined;
  const ports = await freePorts(4);
  const pool = new Pool(`http://127.0.0.1:${ports[0]}`, { connections: customers });
  try {
    for (const name of services) await postgres?.primary.ask(`CREATE DATABASE ${name}`);
    const project = writeProject(root, folder, ports, postgres?.primary.name);
    const run = (topology: RunningTopology): Promise<Result> => {
      const pids = pidsOf(topology, postgres);
      const placeOf = (name: string): DatabasePlace =>
        postgres === undefined
          ? { file: must(fs.globSync(`${topology.dataFolder}/**/${name}.sqlite`)[0], 'a database file') }
          : { url: `postgres://postgres@${postgres.primary.name}/${name}` };
      const explain = (cause: unknown): never => {
        throw new Error(`The shop of ${root} failed on ${engine}:\n${topology.holdfast('logs')}`, {
          cause,
        });
      };
      const order = (count: number, concurrency = customers): Promise<ShopSample> =>
        measure(pool, count, concurrency, pids).catch(explain);
      const warmUp = async (count: number): Promise<void> => {
        await order(firstOrders.count, firstOrders.customers);
        await order(count - firstOrders.count);
      };
      return use({ order, warmUp, placeOf });
    };
    return await withTopology(run, root, project);
  } finally {
    await pool.destroy();
    await postgres?.remove();
  }
}

function writeProject(root: string, folder: string, ports: readonly number[], postgres?: string): string {
  const project = fs.mkdtempSync(path.join(folder, 'shop-'));
  const edit = (file: string, change: (text: string) => string): void =>
    fs.writeFileSync(path.join(project, file), change(fs.readFileSync(path.join(project, file), 'utf8')));
  fs.cpSync(path.join(root, 'templates'), project, { recursive: true });
  fs.writeFileSync(path.join(project, 'package.json'), '{ "type": "module" }');
  fs.mkdirSync(path.join(project, 'node_modules'));
  fs.symlinkSync(root, path.join(project, 'node_modules/holdfast'));
  fs.symlinkSync(path.join(root, 'node_modules/zod'), path.join(project, 'node_modules/zod'));
  // The released template has no index on charges, which would make it slower with every order.
  edit('app/payments.ts', (text) =>
    text.replace("cents INTEGER)'] }", "cents INTEGER)', 'CREATE INDEX by_id ON charges (id)'] }"),
  );
  const [gateway, registry, collector, console] = ports.map((port) => ({ port }));
  // The rate limit stays on, but above the load.
  const rateLimit = { perS: 1_000_000, burst: 1_000_000 };
  const platform = JSON.stringify({
    gateway: { ...gateway, defaults: { rateLimit } },
    registry,
    collector,
    console,
  });
  const envOf = (name: string): string =>
    postgres === undefined ? 'env' : `env: { DATABASE_URL: 'postgres://postgres@${postgres}/${name}' }`;
  edit('holdfast.config.ts', (text) =>
    text
      .replace('defineConfig({', `defineConfig({ ...${platform},`)
      .replace(/^( +(\w+): .*)env \},$/gm, (_, start, name) => `${start}${envOf(name)} },`),
  );
  return project;
}

/** Returns a function that lists the processes with their service. PostgreSQL's come and go. */
function pidsOf({ pid, holdfast }: RunningTopology, postgres?: PostgresCluster): () => [string, number][] {
  const rows = JSON.parse(holdfast('ps', '--json')) as { service: string; pid: number }[];
  const own = [...rows, { service: 'up', pid }].map((row): [string, number] => [row.service, row.pid]);
  if (postgres === undefined) return () => own;
  const server = Number.parseInt(fs.readFileSync(`${postgres.primary.folder}/postmaster.pid`, 'utf8'), 10);
  return () => {
    const children = fs.readFileSync(`/proc/${server}/task/${server}/children`, 'utf8').match(/\d+/g) ?? [];
    return [...own, ...[server, ...children].map((each): [string, number] => ['PostgreSQL', Number(each)])];
  };
}

async function measure(
  pool: Pool,
  count: number,
  concurrency: number,
  pids: () => [string, number][],
): Promise<ShopSample> {
  const cpuUsNow = (): Record<string, number> => {
    const sums: Record<string, number> = {};
    for (const [service, pid] of pids()) sums[service] = (sums[service] ?? 0) + cpuUsOf(pid, true);
    return sums;
  };
  const [startMs, before] = [performance.now(), cpuUsNow()];
  let left = count;
  let lastEmail = '';
  const customer = async (): Promise<void> => {
    while (left-- > 0) lastEmail = await placeOrder(pool);
  };
  await Promise.all(Array.from({ length: concurrency }, customer));
  while ((await send(pool, `/mail/${lastEmail}`)) === '[]') await setTimeout(50);
  const perS = (1_000 * count) / (performance.now() - startMs);
  const spent = Object.entries(cpuUsNow()).map(
    ([name, us]) => [name, (us - (before[name] ?? 0)) / count] as const,
  );
  return { perS, cpuUs: spent.reduce((sum, [, us]) => sum + us, 0), cpuUsOf: Object.fromEntries(spent) };
}

/** Returns the customer's address. */
async function placeOrder(pool: Pool): Promise<string> {
  const id = randomUUID();
  const email = `${id}@example.com`;
  await send(pool, '/orders', JSON.stringify({ id, email, cents: 250, item: id }));
  return email;
}

async function send(pool: Pool, target: string, body?: string): Promise<string> {
  const response = await pool.request({
    method: body === undefined ? 'GET' : 'POST',
    path: target,
    body: body ?? null,
  });
  const text = await response.body.text();
  if (response.statusCode !== 200) throw new Error(`${target} responded ${response.statusCode}: ${text}`);
  return text;
}
