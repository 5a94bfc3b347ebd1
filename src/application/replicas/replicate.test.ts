import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { defineService, startService } from '../service/index.ts';
import { freePort } from '../service/testing/index.ts';
import { replicaStatusPath } from './log-routes.ts';
import { replicate } from './replicate.ts';

const clusterKey = 'the-key-of-this-test';

/** `prepare` may add hooks to the service. */
async function startReplica(machine, { folder = ':memory:', prepare = () => {} } = {}) {
  let state: object;
  const definition = defineService({
    name: 'counter',
    async http(app, context) {
      prepare(app);
      state = await replicate(app, context, machine);
    },
  });
  const port = await freePort();
  const env = {
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'silent',
    DATA_DIR: folder,
    CLUSTER_KEY: clusterKey,
    REPLICA_ADDRESS: `127.0.0.1:${port}`,
    REPLICA_ADDRESSES: `127.0.0.1:${port}`,
  };
  const service = await startService(definition, { host: steadyHost(), env, port });
  onTestFinished(() => service.drain(0));
  return { ...state, service };
}

const counter = {
  initial: { value: 0 },
  apply: (state, amount) => (state.value += amount),
  query: (state) => state.value,
};

it('applies a command once for each key, and serves only callers with the cluster key', async () => {
  const { propose, read, service } = await startReplica(counter);

  for (const key of ['a', 'a', undefined, undefined]) await propose(1, { key });
  expect.soft(await read()).toBe(3);

  for (const method of ['GET', 'POST', 'PUT']) {
    const response = await fetch(`${service.address}/_holdfast/replicated`, { method });
    expect.soft(response.status, method).toBe(401);
  }
});

it('applies a command without a key once, although it is sent again after a lost outcome', async () => {
  let attempts = 0;
  const prepare = (app) =>
    app.addHook('onSend', async ({ method }, reply, payload) => {
      if (method !== 'POST' || ++attempts > 2) return payload;
      reply.code(421);
      return JSON.stringify({ leader: null, may_have_executed: true });
    });
  const { propose, read } = await startReplica(counter, { prepare });

  expect([await propose(5), await read(), attempts]).toEqual([5, 5, 3]);
});

const echo = {
  initial: { count: 0 },
  apply(state, command) {
    state.count++;
    return command;
  },
  query: (state, query) => (query === 'count' ? state.count : query),
};

it('delivers a command, a query and their results as they were sent', async () => {
  const { propose, read } = await startReplica(echo);

  for (const value of [undefined, null, '', 0, [{ a: [false] }]]) {
    expect(await propose(value)).toStrictEqual(value);
    expect(await read(value)).toStrictEqual(value);
  }
});

it('refuses a command or a query that JSON would change, before it is sent', async () => {
  const { propose, read } = await startReplica(echo);
  const refusal = { code: 'invalid_argument', message: expect.stringContaining('the field "odd"') };

  for (const odd of [new Date(0), new Set([1]), new Map(), 1n, Number.NaN, () => {}]) {
    await expect(propose({ odd })).rejects.toMatchObject({ ...refusal, mayHaveExecuted: false });
    await expect(read({ odd })).rejects.toMatchObject(refusal);
  }
  expect(await read('count')).toBe(0);
});

it.each([
  ['a Set', (state) => state.seats],
  ['a Date', () => ({ at: new Date(0) })],
  ['a bigint', () => 1n],
  ['too large', () => 'x'.repeat(70_000)],
])('says that the command was applied if its result is %s, also to a repeat', async (_what, resultOf) => {
  const { propose, read } = await startReplica({
    initial: { seats: new Set() },
    apply(state, seat) {
      state.seats.add(seat);
      return resultOf(state);
    },
    query: ({ seats }, asSet) => (asSet ? seats : [...seats]),
  });

  for (const seat of [1, 2]) {
    await expect(propose(seat, { key: 'same' })).rejects.toMatchObject({
      code: 'already_exists',
      retryable: false,
      mayHaveExecuted: true,
      message: expect.stringContaining('The command was applied, but its result'),
    });
  }
  expect(await read()).toEqual([1]);
  await expect(read(true)).rejects.toThrow('The result of the query cannot be sent');
});

it('refuses commands after 64 MiB beside a class instance, until apply stores plain data', async () => {
  class Account {
    balance = 0;
  }
  const bankOf = (newAccount) => ({
    initial: {},
    apply(state, { cents }) {
      state.ada ??= newAccount();
      state.ada.balance += cents;
    },
    query: ({ ada }) => ada.balance,
  });
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-log-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const deposit = { cents: 1, note: 'x'.repeat(1_000_000) };

  const faulty = await startReplica(
    bankOf(() => new Account()),
    { folder },
  );
  for (let count = 0; count < 68; count++) await faulty.propose(deposit);
  const named = expect.stringContaining('state.ada (Account)');
  const status = await fetch(faulty.service.address + replicaStatusPath, {
    headers: keyHeaders(clusterKey),
  });
  expect(await status.json()).toMatchObject({ problem: named });
  await expect(faulty.propose(deposit)).rejects.toMatchObject({
    code: 'unavailable',
    mayHaveExecuted: false,
    message: named,
  });
  expect(await faulty.read()).toBe(68);
  await faulty.service.drain(0);

  const corrected = await startReplica(
    bankOf(() => ({ balance: 0 })),
    { folder },
  );
  await expect.poll(() => corrected.read()).toBe(68);
  await corrected.propose(deposit);
  expect(await corrected.read()).toBe(69);
});
