import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { TestFolder, untilExited, watchTimeoutMs } from '../../testing/harness.ts';

const orderEveryMs = 25;
const holdfast = new URL('../../../entries/main/index.ts', import.meta.url).href;

export const contractsText = (version: string): string => `
  import { defineApi } from '${holdfast}';
  import { z } from '${import.meta.resolve('zod')}';
  const Order = z.object({ id: z.string() });
  export const version = '${version}';
  export const Orders = defineApi('orders', {
    place: { http: 'POST /orders', input: Order, output: z.string() },
    list: { http: 'GET /orders', output: z.array(z.string()) },
    hang: { http: 'GET /hang', timeoutMs: 100_000 },
  });
  export const Payments = defineApi('payments', {
    charge: { input: Order },
    list: { http: 'GET /payments/${version}', output: z.array(z.string()) },
  });`;

const listOf = (table: string): string =>
  `async (_, { database }) =>
    (await database.selectFrom('${table}').select('id').execute()).map(({ id }) => id)`;

const filesOf = (engine: string | undefined): Record<string, string> => ({
  'package.json': '{ "type": "module" }',
  'note-pid.cjs': "require('node:fs').appendFileSync(__dirname + '/pids.txt', process.pid + ' ');",
  'contracts.ts': contractsText('one'),
  'sql/001_orders.sql': 'CREATE TABLE orders (id TEXT NOT NULL);',
  'orders.ts': `
    import { implement, migrationsIn } from '${holdfast}';
    import { Orders, Payments, version } from './contracts.ts';
    console.log('loaded in', process.pid);
    export default implement(Orders, {
      uses: { payments: Payments },
      database: { engine: ${JSON.stringify(engine)}, migrations: migrationsIn('sql') },
      handlers: {
        async place({ id }, { database, payments }) {
          await payments.charge({ id });
          await database.insertInto('orders').values({ id }).execute();
          return version;
        },
        list: ${listOf('orders')},
        hang: () => new Promise(() => console.log('hanging')),
      },
    });`,
  'payments.ts': `
    import { implement } from '${holdfast}';
    import { Payments } from './contracts.ts';
    export default implement(Payments, {
      database: {
        engine: ${JSON.stringify(engine)},
        migrations: ['CREATE TABLE payments (id TEXT NOT NULL)'],
      },
      handlers: {
        charge: async ({ id }, { database }) =>
          void (await database.insertInto('payments').values({ id }).execute()),
        list: ${listOf('payments')},
      },
    });`,
});

/** Starts a shop of two services under `serve --watch`. */
export async function startWatchedShop(engine?: 'postgresql', variables: NodeJS.ProcessEnv = {}) {
  const folder = new TestFolder(`
    import { Orders, Payments } from './contracts.ts';
    export default {
      services: {
        orders: { module: './orders.ts', api: Orders },
        payments: { module: './payments.ts', api: Payments },
      },
    };`);
  onTestFinished(() => folder.close());
  for (const [name, content] of Object.entries(filesOf(engine))) folder.write(name, content);

  const NODE_OPTIONS = `--require ${JSON.stringify(join(folder.path, 'note-pid.cjs'))}`;
  const cli = folder.start(['serve', '--watch'], {
    HOST: '127.0.0.1',
    PORT: '0',
    NODE_OPTIONS,
    ...variables,
  });
  await cli.sees(/Watching for changes/, watchTimeoutMs);
  const url = /listening port=\d+ address=(\S+)/.exec(cli.out)?.[1];

  /** Each request has its own connection. With `json`, it is a POST. Rejects unless it succeeds. */
  const send = (path: string, json?: object): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const options = { method: json ? 'POST' : 'GET', agent: false };
      request(`${url}${path}`, options, async (response) => {
        const body = await text(response);
        if (response.statusCode === 200) resolve(JSON.parse(body));
        else reject(new Error(`${path} gave ${response.statusCode}: ${body}`));
      })
        .on('error', reject)
        .end(json && JSON.stringify(json));
    });

  /** Saves a file, and waits until the command has printed `outcome` once more. */
  const save = async (name: string, content: string, outcome = 'The new code is running.') => {
    const count = (): number => cli.out.split(outcome).length;
    const before = count();
    folder.write(name, content);
    await expect.poll(count, { timeout: 150_000 }).toBeGreaterThan(before);
  };
  const read = (name: string): string => readFileSync(join(folder.path, name), 'utf8');

  /** The ids of all Node processes that have started, and of PostgreSQL while it runs. */
  const pids = (): number[] => {
    const postmasters = globSync('.holdfast/postgres/**/postmaster.pid', { cwd: folder.path }).map(read);
    expect(postmasters).toHaveLength(engine ? 1 : 0);
    return [...read('pids.txt').trim().split(' '), ...postmasters].map((each) => Number.parseInt(each, 10));
  };

  return { folder, cli, url, send, save, read, pids };
}

/** Edits, breaks and mends the contracts while orders are placed, and then presses Ctrl-C. */
export async function checkReloadsLoseNoOrder(engine?: 'postgresql'): Promise<void> {
  const { cli, send, save, pids } = await startWatchedShop(engine);
  const placed: string[] = [];
  const place = async (): Promise<unknown> => {
    const id = randomUUID();
    placed.push(id);
    return send('/orders', { id });
  };

  let isEditing = true;
  const edit = async (): Promise<void> => {
    await save('contracts.ts', contractsText('two'));
    expect(await place()).toBe('two');

    await save('contracts.ts', `${contractsText('broken')} const = ;`, 'The earlier code keeps serving.');
    expect(await place()).toBe('two');
    expect(`${cli.out}${cli.err}`.match(/contracts\.ts:\d+/g)).toHaveLength(1);

    await save('contracts.ts', contractsText('three'));
    expect(await place()).toBe('three');
  };
  const order = async (): Promise<void> => {
    while (isEditing) await Promise.all([place(), setTimeout(orderEveryMs)]);
  };
  await Promise.all([edit().finally(() => (isEditing = false)), order()]);

  for (const path of ['/orders', '/payments/three']) {
    expect(((await send(path)) as string[]).toSorted()).toEqual(placed.toSorted());
  }

  const started = pids();
  cli.child.kill('SIGINT');
  expect(await once(cli.child, 'exit')).toEqual([0, null]);
  await untilExited(started, watchTimeoutMs);
}
