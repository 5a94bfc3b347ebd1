import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { SystemCommand } from 'holdfast/topology';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { buyCommand } from './buy-command.ts';
import { listToysCommand, showOrderCommand } from './commands.ts';
import { FakeToystore } from './load/testing/store.ts';

let store: FakeToystore;
beforeAll(async () => {
  store = await FakeToystore.start();
});
afterAll(() => store.close());

/** Runs a command and returns its exit code, standard output and standard error. */
async function told(command: SystemCommand, args: readonly string[], address = store.address) {
  const [out, err]: [string[], string[]] = [[], []];
  const code = await command.run({
    args,
    addressOf: () => address,
    addressesOf: () => [address],
    instancesOf: () => [],
    registries: [],
    clusterKey: undefined,
    dataFolder: '',
    running: false,
    print: (line) => out.push(line),
    complain: (line) => err.push(line),
  });
  return [code, out, err];
}

it('shows toys, takes an order, and looks it up', async () => {
  const lego = 'Lego & "Co"      1.00   10000 left';
  expect(await told(listToysCommand, [])).toEqual([0, expect.arrayContaining([lego]), []]);
  expect(await told(listToysCommand, ['Lego & "Co"'])).toEqual([0, [lego], []]);
  const hint = 'Look it up with: npx holdfast toystore order 0';
  expect(await told(buyCommand, ['Tux', '2'])).toEqual([0, [`Order 0: 2 Tux. ${hint}`], []]);
  expect(await told(showOrderCommand, ['0'])).toEqual([0, ['Order 0: 2 Tux'], []]);
  expect(await told(showOrderCommand, ['7'])).toEqual([1, [], ['order not found (404)']]);
});

const buyUsage = 'buy <name> [quantity] [--key <key>]';

it.each([
  [listToysCommand, ['a', 'b'], 'toys [name]'],
  [buyCommand, [], buyUsage],
  [buyCommand, ['Tux', '-1'], buyUsage],
  [buyCommand, ['Tux', '--key'], buyUsage],
  [buyCommand, ['Tux', '--key='], buyUsage],
  [buyCommand, ['Tux', '--kye=a'], buyUsage],
  [showOrderCommand, ['x'], 'order <number>'],
])('prints the usage for invalid arguments: %o', async (command, args, usage) => {
  expect(await told(command, args)).toEqual([2, [], [`Usage: npx holdfast toystore ${usage}`]]);
});

it('buy retries a dropped connection with the same key and reports an unknown outcome', async () => {
  const keys: unknown[] = [];
  let leavesBefore = 2;
  const server = createServer(({ headers, socket }, response) => {
    if (keys.push(headers['idempotency-key']) < leavesBefore) socket.destroy();
    else response.end('{"data":{"order_number":7}}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await told(buyCommand, ['Tux'], address)).toEqual([
    0,
    [expect.stringContaining('Order 7: 1 Tux')],
    [],
  ]);
  expect(keys).toEqual([expect.any(String), keys[0]]);
  leavesBefore = Number.POSITIVE_INFINITY;
  expect((await told(buyCommand, ['Tux'], address))[2]).toEqual([
    expect.stringContaining('The order may have been placed all the same.'),
  ]);
  server.close();
});

/** Starts a front end that responds with these statuses in turn, and records the keys. */
async function frontEndWith(...statuses) {
  const keys = [];
  const server = createServer(({ headers }, response) => {
    const status = statuses[keys.push(headers['idempotency-key']) - 1];
    const body =
      status === 200 ? { data: { order_number: 7 } } : { error: { message: 'nothing was done' } };
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close());
  return { keys, address: `http://127.0.0.1:${server.address().port}` };
}

it('a 503 after an unknown outcome leaves it unknown, and --key repeats the purchase', async () => {
  const { keys, address } = await frontEndWith(504, 503, 503, 200);
  const first = await told(buyCommand, ['Red Fox', '2'], address);
  const [key] = keys;
  expect(first).toEqual([1, [], [expect.stringContaining(`toystore buy 'Red Fox' 2 --key ${key}`)]]);
  expect(first[2][0]).not.toContain('nothing was done');

  const repeat = () => told(buyCommand, ['Red Fox', '2', '--key', key], address);
  expect(await repeat()).toEqual(first);
  expect(await repeat()).toEqual([0, [expect.stringContaining('Order 7: 2 Red Fox')], []]);
  expect(keys).toEqual([key, key, key, key]);
});

it.each([[[503]], [[504, 400]], [[504, 404]], [[504, 409]]])(
  'buy reports %j as a failure',
  async (statuses) => {
    const { address } = await frontEndWith(...statuses);
    expect(await told(buyCommand, ['Tux'], address)).toEqual([
      1,
      [],
      [`nothing was done (${statuses.at(-1)})`],
    ]);
  },
);

it.each([[[500]], [[504, 429]], [[504, 504]]])('buy reports %j as unknown', async (statuses) => {
  const { address } = await frontEndWith(...statuses);
  expect((await told(buyCommand, ['Tux'], address))[2]).toEqual([
    expect.stringContaining('may have been placed'),
  ]);
});

it('explains how to start the store when it is unreachable', async () => {
  const [code, , err] = await told(listToysCommand, [], 'http://127.0.0.1:1');
  expect([code, err]).toEqual([1, [expect.stringMatching(/cannot be reached .* Nothing runs: start it/)]]);
});
