// Runs the shop project of `holdfast init` on PostgreSQL: two `holdfast serve` processes under load are
// killed in turn, and then `payments` moves to processes of its own.

import { randomUUID } from 'node:crypto';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, inject, it, onTestFinished } from 'vitest';
import { freePort } from '../../foundation/ports/index.ts';
import { askPostgres, newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { TestFolder } from '../testing/harness.ts';
import { type RunningServeProcess, sendTestRequest, startServeProcess } from './testing/app.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const killCount = inject('isFull') ? 20 : 4;
const customerCount = 16;

function shopFolder(): TestFolder {
  const folder = new TestFolder();
  cpSync(join(root, 'templates'), folder.path, { recursive: true });
  folder.write('package.json', '{"type":"module"}');
  folder.linkPackages('holdfast', 'zod');
  return folder;
}

const peakMibOf = ({ cli }: RunningServeProcess): number =>
  Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${cli.pid}/status`, 'utf8'))?.[1]) / 1024;

/** Each customer retries an order, at either server process, until it is accepted. */
function startCustomers(ports: readonly number[]) {
  const accepted: string[] = [];
  let isStopped = false;

  const customer = async (): Promise<void> => {
    while (!isStopped) {
      const id = randomUUID();
      const json = { id, email: `${id}@example.com`, cents: 250, item: id };
      for (let attempt = 0; attempt < 200; attempt++) {
        const port = ports[Math.floor(Math.random() * ports.length)];
        const { status } = await sendTestRequest(`http://127.0.0.1:${port}/orders`, { json }).catch(() => ({
          status: 0,
        }));
        if (status === 200) accepted.push(id);
        if (status >= 200 && status < 429) break;
        await setTimeout(50);
      }
    }
  };

  const customers = Array.from({ length: customerCount }, customer);
  return {
    accepted,
    async progress(): Promise<void> {
      const before = accepted.length;
      await expect.poll(() => accepted.length, { timeout: 60_000 }).toBeGreaterThan(before + 200);
    },
    stop(): Promise<unknown> {
      isStopped = true;
      return Promise.all(customers);
    },
  };
}

it('loses and doubles no order when copies are killed and a service is split off', async () => {
  const database = await newPostgres();
  onTestFinished(database.remove);
  const folder = shopFolder();
  onTestFinished(() => folder.close());

  const env = { ...database.env, CLUSTER_KEY: randomUUID() };
  const start = (port: number, only?: string[]) =>
    startServeProcess(folder, { ...env, PORT: String(port) }, only);
  const ports = [await freePort(), await freePort()];
  const copies = await Promise.all(ports.map((port) => start(port)));
  const customers = startCustomers(ports);
  onTestFinished(customers.stop);

  const replace = async (index: number, signal: NodeJS.Signals): Promise<void> => {
    await customers.progress();
    expect(peakMibOf(copies[index])).toBeLessThan(488);
    copies[index].cli.child.kill(signal);
    await copies[index].cli.exit;
    copies[index] = await start(ports[index]);
  };
  for (let kill = 0; kill < killCount; kill++) await replace(kill % 2, 'SIGKILL');

  const paymentsPort = await freePort();
  const urlOf = (port: number): string => `http://127.0.0.1:${port}`;
  const serve = JSON.stringify({ url: ports.map(urlOf), separate: { payments: urlOf(paymentsPort) } });
  const config = readFileSync(join(folder.path, 'holdfast.config.ts'), 'utf8');
  folder.write('holdfast.config.ts', config.replace('defineConfig({', `defineConfig({ serve: ${serve},`));
  await start(paymentsPort, ['payments']);
  await replace(0, 'SIGTERM');
  await replace(1, 'SIGKILL');
  await customers.progress();
  await customers.stop();
  for (const { cli } of copies) expect(cli.out).not.toContain('service=payments');

  const idsIn = async (table: string): Promise<string[]> =>
    (await askPostgres(`SELECT id FROM ${table} WHERE cents > 0`, database.place.url))
      .map(({ id }) => id)
      .sort();
  const accepted = customers.accepted.toSorted();
  for (const table of ['orders.orders', 'payments.charges', 'mail.mails']) {
    await expect.poll(() => idsIn(table), { timeout: 60_000, interval: 500 }).toEqual(accepted);
  }
  console.log(`${accepted.length} orders, each stored, charged and confirmed once.`);
}, 600_000);
