// Tests the unchanged shop project that `holdfast init` of an earlier release generated, while its processes
// are upgraded from that release to this one. Needs PostgreSQL at 127.0.0.1:5432, and the release's commit in
// git.

import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { freePort, ServiceProcess } from 'holdfast/service/testing';
import { keyHeader } from 'holdfast/std';
import pg from 'pg';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { askPostgres } from '../../src/storage/database/testing/postgres/index.ts';
import { checkOutRelease, currentCheckoutPath } from '../../systems/barbershop/testing/release.ts';

const folder = fs.mkdtempSync(join(tmpdir(), 'holdfast-upgrade-'));
const services = ['mail', 'payments', 'orders'];
const pair = (name) => [`${name}-1`, `${name}-2`];
const instances = ['registry', ...['gateway', ...services].flatMap(pair)];
const key = randomUUID();
const patiently = { timeout: 90_000, interval: 200 };
const [roots, ports, databases, running] = [{ new: currentCheckoutPath }, {}, {}, {}];
/** The gateways that a load balancer would send requests to. */
const gateways = new Set();

/** Stops the instance if it runs, and starts that version in its place. */
async function deploy(instance, version) {
  const [service] = instance.split('-');
  gateways.delete(instance);
  await running[instance]?.stop();
  const env = {
    CLUSTER_KEY: key,
    HOLDFAST_INSTANCE: instance,
    HOLDFAST_REGISTRY: `http://127.0.0.1:${ports.registry}`,
    HOLDFAST_POSTGRES: databases[service]?.place.url,
    HOLDFAST_DRAIN_DELAY_MS: '1000',
    HOLDFAST_FAULTS: 'off',
  };
  const args = ['run', service, '--config', join(folder, version, 'holdfast.config.ts')];
  const bin = join(roots[version], 'src/cli/bin.mjs');
  running[instance] = new ServiceProcess(bin, { port: ports[instance], args, env }).spawn();
  await running[instance].line(/listening/, 0, patiently.timeout);
  await expect.poll(async () => (await running[instance].ask('GET', '/ready')).status, patiently).toBe(200);
  if (service === 'gateway') gateways.add(instance);
  if (!services.includes(service)) return;
  const listed = async () =>
    (await running.registry.ask('GET', '/v1/services', undefined, { [keyHeader]: key })).text;
  await expect.poll(listed, patiently).toContain(`"${instance}"`);
}

const rows = (service, sql) => askPostgres(sql, databases[service].place.url);
const idsOf = async (service, from) =>
  (await rows(service, `SELECT id FROM ${from}`)).map(({ id }) => id).sort();
const unfinished = (pattern = '%') =>
  idsOf('orders', `holdfast_orders_log WHERE finished IS NULL AND data LIKE '${pattern}'`);

/** Blocks writes to a table until the returned function is called. */
async function lock(service, table) {
  const client = new pg.Client(databases[service].place.url).on('error', () => {});
  await client.connect();
  await client.query(`BEGIN; LOCK ${table} IN EXCLUSIVE MODE`);
  return () => client.end();
}

/**
 * The response status of each order. The test never resends an order, so only Holdfast itself can finish an
 * order that was interrupted.
 */
const statuses = new Map();
const withStatus = (...wanted) =>
  [...statuses].flatMap(([id, status]) => (wanted.includes(status) ? id : []));

async function order(instance, more = {}) {
  const id = randomUUID();
  const body = JSON.stringify({ id, email: `${id[0]}@example.com`, cents: 250, ...more });
  const response = await running[instance].ask('POST', '/orders', body).catch(() => undefined);
  statuses.set(id, response?.status ?? 0);
}

/**
 * Starts four customers. Every fifth order is for an item that is already sold, so its payment is refunded.
 */
function startLoad() {
  let isOver = false;
  const customers = Array.from({ length: 4 }, async () => {
    for (let count = 0; !isOver; count++) {
      await order([...gateways][count % gateways.size], count % 5 === 0 ? { item: 'the only one' } : {});
      await setTimeout(50);
    }
  });
  return () => {
    isOver = true;
    return Promise.all(customers);
  };
}

async function underLoad(count) {
  const before = withStatus(200).length;
  await expect.poll(() => withStatus(200).length, patiently).toBeGreaterThan(before + count);
}

beforeAll(async () => {
  roots.old = checkOutRelease(folder, ['--omit=dev', '--ignore-scripts', '--prefer-offline']);
  for (const [version, root] of Object.entries(roots)) {
    const project = join(folder, version);
    fs.cpSync(join(roots.old, 'templates'), project, { recursive: true });
    fs.writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
    fs.mkdirSync(join(project, 'node_modules'));
    fs.symlinkSync(root, join(project, 'node_modules/holdfast'));
    fs.symlinkSync(join(root, 'node_modules/zod'), join(project, 'node_modules/zod'));
  }
  for (const instance of instances) ports[instance] = await freePort();
  for (const service of services) databases[service] = await newPostgres();
}, 300_000);

afterAll(async () => {
  await Promise.all(Object.values(running).map((each) => each.kill()));
  await Promise.all(Object.values(databases).map((each) => each.remove()));
  await fs.promises.rm(folder, { recursive: true });
}, 120_000);

it('a rolling upgrade from 0.12.0 on PostgreSQL loses no order, payment or event', async () => {
  onTestFinished(({ task }) => {
    if (task.result?.state !== 'fail') return;
    for (const [name, { lines }] of Object.entries(running)) console.log(name, lines.slice(-8));
  });
  await deploy('registry', 'old');
  await Promise.all(instances.slice(1).map((instance) => deploy(instance, 'old')));
  const stopLoad = startLoad();
  onTestFinished(stopLoad);
  await underLoad(30);
  const rolled = ['registry', 'gateway-1', 'gateway-2', 'mail-1', 'payments-1', 'orders-1', 'payments-2'];
  for (const instance of rolled) {
    await deploy(instance, 'new');
    await underLoad(30);
    expect(new Set(statuses.values()), instance).toEqual(new Set([200, 409]));
  }

  // The last old instances are killed with events undelivered and sagas unfinished.
  const unlockMails = await lock('mail', 'mails');
  await underLoad(30);
  const unlockCharges = await lock('payments', 'charges');
  const held = Array.from({ length: 10 }, (_, n) => order('orders-2', { item: `held ${n}` }));
  await expect.poll(() => unfinished('%held %'), patiently).toHaveLength(held.length);
  await Promise.all(['orders-2', 'mail-2'].map((instance) => running[instance].kill()));
  const backlog = (await idsOf('orders', 'orders')).length - (await idsOf('mail', 'mails')).length;
  expect(backlog).toBeGreaterThanOrEqual(30);
  await Promise.all([unlockMails(), unlockCharges(), ...held]);
  await Promise.all(['orders-2', 'mail-2'].map((instance) => deploy(instance, 'new')));
  await underLoad(30);
  await stopLoad();

  await expect.poll(() => unfinished(), patiently).toEqual([]);
  const stored = await idsOf('orders', 'orders');
  expect(new Set(stored).size).toBe(stored.length);
  expect(stored).toEqual(expect.arrayContaining(withStatus(200)));
  expect(withStatus(409).filter((id) => stored.includes(id))).toEqual([]);
  expect(await idsOf('orders', "orders WHERE item LIKE 'held %'")).toHaveLength(held.length);
  expect(await idsOf('payments', 'charges WHERE cents > 0')).toEqual(stored);
  await expect.poll(() => idsOf('mail', 'mails'), patiently).toEqual(stored);
  console.log(`${stored.length} orders, ${withStatus(409).length} refunds, ${backlog} events at the kill`);
}, 400_000);
