import { expect, it } from 'vitest';
import { z } from 'zod';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { currentContext } from '../../../network/calls/index.ts';
import { defineApi, implement } from '../index.ts';
import { startServices } from '../testing/index.ts';

const Query = z.object({ id: z.number(), name: z.string(), sizes: z.array(z.number()).default([]) });
const Probe = defineApi('probe', {
  find: { http: 'GET /items/:id/:name', input: Query, output: Query },
  any: { input: z.unknown(), output: z.unknown() },
  text: { input: z.number(), output: z.string() },
  me: { auth: 'required', output: z.string() },
  take: { errors: { sold_out: z.number() } },
  busy: {},
  crash: {},
  hold: { output: z.string() },
  left: { output: z.number() },
});

/** Counts the HTTP requests, so that a test can tell which transport a call took. */
async function start({ link = true } = {}) {
  const seen = { http: 0, entered: Promise.withResolvers(), released: Promise.withResolvers() };
  const probe = implement(Probe, {
    link,
    http: (app) => app.addHook('onRequest', async () => void seen.http++),
    handlers: {
      find: (input) => input,
      any: (input) => input,
      text: (length) => 'x'.repeat(length),
      me: (_, { user }) => user.id,
      take: (_, { fail }) => Promise.reject(fail('sold_out', 3)),
      busy: () => Promise.reject(new HoldfastError('resource_exhausted', 'Busy.', { retryAfterMs: 2_000 })),
      crash: () => Promise.reject(new Error('a secret')),
      hold() {
        seen.entered.resolve();
        return seen.released.promise;
      },
      left: (_, { host }) => currentContext().deadlineMs - host.clock.nowMs(),
    },
  });
  const services = await startServices([probe], { env: { LOG_LEVEL: 'silent' } });
  const client = services.client(Probe);
  const httpRequestsOf = async (call) => {
    const before = seen.http;
    await call();
    return seen.http - before;
  };
  if (link) await expect.poll(() => httpRequestsOf(() => client.any(1))).toBe(0);
  return { services, client, seen, httpRequestsOf, [Symbol.asyncDispose]: () => services.stop() };
}

it('gives the same results and errors over a link as over HTTP', async () => {
  await using fast = await start();
  await using plain = await start({ link: false });
  const outcomes = ({ client }) =>
    Promise.all(
      [
        client.find({ id: 7, name: 'a/b?c\n💈 %', sizes: [1, 2] }),
        client.find({ id: 'seven', name: 'x' }),
        client.any({ text: 'line\nline', none: null }),
        client.any(undefined),
        client.me(undefined, { user: { id: 'ada' } }),
        client.me(),
        client.take.result(),
        client.busy(),
        client.crash(),
      ].map((call) => call.catch((error) => ({ ...error, message: error.message }))),
    );
  const before = fast.seen.http;
  expect(await outcomes(fast)).toEqual(await outcomes(plain));
  expect([fast.seen.http - before, plain.seen.http]).toEqual([0, 9]);
  expect(await fast.client.left(undefined, { timeoutMs: 5_000 })).toSatisfy(
    (ms) => ms > 1_000 && ms <= 5_000,
  );
});

it('uses HTTP, not the link, for large requests, custom headers and dangerous keys', async () => {
  await using shop = await start();
  const { client, httpRequestsOf } = shop;
  expect(await httpRequestsOf(() => client.any('x'.repeat(100_000)))).toBe(1);
  expect(await httpRequestsOf(() => client.any(1, { headers: { a: 'b' } }))).toBe(1);
  await expect(client.any(JSON.parse('{"__proto__":{"a":1}}'))).rejects.toThrow(/__proto__/);
  expect(await client.text(5_000_000)).toHaveLength(5_000_000);
  await expect(client.text(17_000_000)).rejects.toMatchObject({ code: 'resource_exhausted' });
});

it('finishes a call in flight while the service drains', async () => {
  await using shop = await start();
  const held = shop.client.hold();
  await shop.seen.entered.promise;
  const stopped = shop.services.stop('probe');
  shop.seen.released.resolve('done');
  expect(await held).toBe('done');
  await stopped;
});

it('ends a call at its deadline', async () => {
  await using shop = await start();
  await expect(shop.client.hold(undefined, { timeoutMs: 50 })).rejects.toMatchObject({
    code: 'deadline_exceeded',
    mayHaveExecuted: true,
  });
  shop.seen.released.resolve('late');
  expect(await shop.httpRequestsOf(() => shop.client.any(1))).toBe(0);
});
