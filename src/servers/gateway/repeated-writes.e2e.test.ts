import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { createFetchClient } from '../../application/api/browser/index.ts';
import { createClient, defineApi, implement } from '../../application/api/index.ts';
import { startServices } from '../../application/api/testing/index.ts';
import { startService } from '../../application/service/index.ts';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { Prng } from '../../foundation/std/index.ts';
import { createCalls, currentContext, fixedDiscovery, instanceAt } from '../../network/calls/index.ts';
import { checkLinearizable, registerModel } from '../../verification/checkers/index.ts';
import { fixedConfigSource } from './config/index.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startHttpUpstream, startRegistryWithInstances } from './testing/stage.ts';

const host = steadyHost();

const registerApi = (idempotent) =>
  defineApi('register', {
    get: { http: 'GET /value', output: z.int().nullable() },
    put: { http: 'PUT /value', input: z.object({ value: z.int() }), idempotent },
    remove: { http: 'DELETE /value', idempotent },
  });

function callsTo(ports, attemptTimeoutMs, observe) {
  const register = ports.map((port) => ({
    ...instanceAt('register', `http://127.0.0.1:${port}`),
    id: `${port}`,
  }));
  const policies = { register: { attemptTimeoutMs, eject: false } };
  const calls = createCalls({ host, discovery: fixedDiscovery({ register }), policies, observe });
  addCleanup(() => calls.close());
  return calls;
}

async function typedCalls(ports, { idempotent, attemptTimeoutMs }) {
  const calls = callsTo(ports, attemptTimeoutMs);
  return createClient(registerApi(idempotent), (service, request) => calls.request(service, request));
}

async function throughGateway(ports, { idempotent, attemptTimeoutMs }) {
  const routes = [{ prefix: '/', service: 'register', timeoutMs: 10_000, attemptTimeoutMs }];
  const services = {
    register: { eject: false, idempotent: idempotent ? ['PUT /*', 'DELETE /value'] : [] },
  };
  const env = {
    HOLDFAST_REGISTRY: await startRegistryWithInstances('register', ports),
    LOG_LEVEL: 'silent',
  };
  const running = await startService(gatewayService(fixedConfigSource({ routes, services })), {
    host,
    env,
  });
  addCleanup(() => running.drain(100));
  return createFetchClient(registerApi(false), { baseUrl: running.address });
}

/**
 * Starts two instances that handle the first request with `treatFirst`, and respond to later requests with
 * `status`.
 */
async function firstThen(treatFirst, status) {
  const seen = [];
  const serve = (request, response) => {
    if (seen.push(request.method) === 1) treatFirst(response);
    else response.writeHead(status).end();
  };
  return { seen, ports: [(await startHttpUpstream(serve)).port, (await startHttpUpstream(serve)).port] };
}

/**
 * Records writes and reads of a register in memory. The first attempts of some writes are held for a random
 * number of later operations, so the delays do not depend on the machine's speed.
 */
async function historyThrough(connect, idempotent) {
  const prng = new Prng(7);
  const steps = Array.from({ length: 30 }, () => Promise.withResolvers());
  let stored = null;
  let nextDelay = Promise.resolve();

  const write = async (value) => {
    const delay = nextDelay;
    nextDelay = undefined;
    await delay;
    stored = value;
  };
  const handlers = { get: () => stored, put: ({ value }) => write(value), remove: () => write(null) };
  const ports = [];
  for (const _ of [1, 2]) {
    const env = { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' };
    const running = await startService(implement(registerApi(idempotent), { handlers }), { host, env });
    addCleanup(() => running.drain(100));
    ports.push(running.port);
  }
  const client = await connect(ports, { idempotent, attemptTimeoutMs: 200 });

  const history = [];
  const record = async (input, call) => {
    const callMs = performance.now();
    const answer = await call().then(
      (output) => ({ output, returnMs: performance.now() }),
      () => undefined,
    );
    history.push({ client: `client ${history.length}`, callMs, input, answer });
  };
  for (const [index, step] of steps.entries()) {
    const value = prng.chance(0.3) ? null : index;
    const heldUntil = steps[index + 1 + Math.floor(prng.fraction() * 3)];
    nextDelay = prng.chance(0.25) ? heldUntil?.promise : undefined;

    await record({ type: 'write', value }, () =>
      value === null ? client.remove() : client.put({ value }),
    );
    step.resolve();
    await record({ type: 'read' }, () => client.get());
  }
  return history;
}

describe.each([
  ['typed calls', typedCalls],
  ['the gateway', throughGateway],
])('writes through %s', (_, connect) => {
  it('are linearizable under random delays', async () => {
    const history = await historyThrough(connect, undefined);
    const unknown = history.filter(({ answer }) => answer === undefined);

    expect(checkLinearizable(registerModel(), history).type).toBe('linearizable');
    expect(unknown.length).toBeGreaterThan(0);
    expect(unknown.length).toBeLessThan(history.length / 2);
  });

  it('are not linearizable if a slow PUT or DELETE is repeated', async () => {
    const history = await historyThrough(connect, true);
    expect(checkLinearizable(registerModel(), history).type).toBe('not-linearizable');
  });

  it.each([
    ['a lost connection', (response) => response.destroy()],
    ['a failure', (response) => response.writeHead(503).end()],
  ])('are not repeated after %s', async (_, treatFirst) => {
    const { ports, seen } = await firstThen(treatFirst, 204);
    await expect((await connect(ports, {})).remove()).rejects.toMatchObject({ code: 'unavailable' });
    expect(seen).toEqual(['DELETE']);
  });

  it('are repeated after a lost connection if they are declared idempotent', async () => {
    const { ports, seen } = await firstThen((response) => response.destroy(), 204);
    await (await connect(ports, { idempotent: true })).remove();
    expect(seen).toEqual(['DELETE', 'DELETE']);
  });

  it('are not repeated after a timeout at a later hop', async () => {
    const { ports, seen } = await firstThen((response) => response.writeHead(504).end(), 204);
    await expect((await connect(ports, {})).remove()).rejects.toMatchObject({ code: 'deadline_exceeded' });
    expect(seen).toEqual(['DELETE']);
  });

  it.each([
    ['lost its connection', (response) => response.destroy(), 'unavailable'],
    ['failed', (response) => response.writeHead(500).end(), 'unavailable'],
    ['was shed', (response) => response.writeHead(503, { 'retry-after': '1' }).end(), 'not_found'],
  ])(
    'report the refusal of a copy only if the original had no effect: it %s',
    async (_, treatFirst, code) => {
      const { ports } = await firstThen(treatFirst, 404);
      await expect((await connect(ports, { idempotent: true })).remove()).rejects.toMatchObject({ code });
    },
  );
});

it('the gateway gives all attempts of a declared write one key, and each write its own', async () => {
  const keys = [];
  const serve = (request, response) => {
    const isFirstAttempt = keys.push(request.headers['idempotency-key']) % 2 === 1;
    response.writeHead(isFirstAttempt ? 503 : 204).end();
  };
  const ports = [(await startHttpUpstream(serve)).port, (await startHttpUpstream(serve)).port];
  const client = await throughGateway(ports, { idempotent: true });

  await client.remove();
  await client.remove();
  await client.remove(undefined, { headers: { 'idempotency-key': 'own' } });

  const [first, , second] = keys;
  expect(keys).toEqual([first, first, second, second, 'own', 'own']);
  expect(first).not.toBe(second);
});

it('a fetch client does not repeat a write that is not declared idempotent', async () => {
  const { ports, seen } = await firstThen((response) => response.destroy(), 204);
  const client = createFetchClient(registerApi(undefined), { baseUrl: `http://127.0.0.1:${ports[0]}` });
  await expect(client.remove()).rejects.toMatchObject({ code: 'unavailable' });
  expect(seen).toEqual(['DELETE']);
});

it('a fetch client reports an unknown outcome when its repeated write is refused', async () => {
  const { ports } = await firstThen((response) => response.destroy(), 404);
  const client = createFetchClient(registerApi(true), { baseUrl: `http://127.0.0.1:${ports[0]}` });
  await expect(client.remove()).rejects.toMatchObject({ code: 'unavailable', mayHaveExecuted: true });
});

it.each([
  ['a typed call', (ports) => typedCalls(ports, { idempotent: 'keyed' })],
  [
    'a fetch client',
    ([port]) => createFetchClient(registerApi('keyed'), { baseUrl: `http://127.0.0.1:${port}` }),
  ],
])('%s reports the refusal of a repeated write that is declared keyed', async (_, connect) => {
  const { ports, seen } = await firstThen((response) => response.destroy(), 404);

  await expect((await connect(ports)).remove()).rejects.toMatchObject({ code: 'not_found' });
  expect(seen).toEqual(['DELETE', 'DELETE']);
});

it('a plain call waits for the original when the copy is refused first', async () => {
  const copyEnded = Promise.withResolvers();
  const observe = ({ type, attempt }) => {
    if (type === 'attempt-ended' && attempt === 2) copyEnded.resolve();
  };
  const { ports } = await firstThen(async (response) => {
    await copyEnded.promise;
    response.writeHead(204).end();
  }, 409);

  const holdfast = { idempotent: true, hedge: true, timeoutMs: 5_000 };
  const response = await callsTo(ports, undefined, observe).fetch('http://register/value', {
    method: 'PUT',
    holdfast,
  });
  expect(response.status).toBe(204);
});

describe.each([
  ['a statement', (database, insert) => insert(database)],
  ['a transaction', (database, insert) => database.transaction().execute(insert)],
])('%s of a slow attempt', (_, run) => {
  async function start(mayProceed) {
    const api = defineApi('notes', { put: { http: 'PUT /note', idempotent: true } });
    const writes = [];
    const write = async (database, context) => {
      const { attempt } = context;
      if (attempt === 1) await vi.waitUntil(() => mayProceed(context), 60_000);
      await run(database, (db) => db.insertInto('notes').values({ attempt }).execute());
    };
    const put = (_, { database }) => {
      writes.push(write(database, currentContext()));
      return writes.at(-1);
    };
    const notes = implement(api, {
      database: { migrations: ['CREATE TABLE notes (attempt BIGINT)'] },
      handlers: { put },
    });
    const app = await startServices([notes, notes]);
    addCleanup(() => app.stop());

    const rows = async () => {
      await Promise.allSettled(writes);
      return app.database('notes').selectFrom('notes').selectAll().execute();
    };
    return { client: app.client(api), writes, rows };
  }

  it('is rolled back once the caller has replaced the attempt', async () => {
    const { client, writes, rows } = await start((context) => context.isReplaced);
    await client.put(undefined, { hedge: true, timeoutMs: 5_000 });

    await expect(writes[0]).rejects.toMatchObject({ code: 'cancelled' });
    expect(await rows()).toEqual([{ attempt: 2 }]);
  });

  it('commits if the caller has only stopped waiting', async () => {
    const caller = new AbortController();
    const { client, writes, rows } = await start(() => caller.signal.aborted);
    const call = client.put(undefined, { signal: caller.signal });
    await vi.waitUntil(() => writes.length === 1, 60_000);
    caller.abort();

    await expect(call).rejects.toMatchObject({ code: 'cancelled' });
    expect(await rows()).toEqual([{ attempt: 1 }]);
  });
});
