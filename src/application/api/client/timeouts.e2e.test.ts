import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../index.ts';
import { startServices, type TestServices } from '../testing/index.ts';

const terms = { bytesMax: 100 };
const Slow = defineApi('slow', {
  search: { output: z.string(), abortable: true },
  put: { http: 'POST /file', upload: terms, output: z.string() },
  get: { http: 'GET /file', download: terms },
  stated: { http: 'PUT /stated', output: z.string(), timeoutMs: 200 },
});
const Front = defineApi('front', {
  all: { http: 'GET /all', output: z.array(z.string()) },
});

/** The delay is longer than the default timeout of an untyped call. */
const late = (text: string) => sleep(1_300, text);
let statedRuns = 0;
const slow = implement(Slow, {
  handlers: {
    search: () => late('found'),
    put: () => late('stored'),
    get: () => ({
      type: 'text/plain',
      body: (async function* () {
        yield 'a';
        yield await late('b');
      })(),
    }),
    stated: () => late(`run ${++statedRuns}`),
  },
});
const front = implement(Front, {
  uses: { slow: Slow },
  handlers: {
    all: (_, { slow }) =>
      Promise.all([
        slow.search(),
        slow.put(undefined, { file: new Blob(['x']) }),
        slow.get().then((response) => response.text()),
      ]),
  },
});

let app: TestServices;
beforeAll(async () => {
  app = await startServices([slow, slow, front]);
});
afterAll(() => app.stop());

it('gives files and abortable operations the default timeout of a typed call', async () => {
  // Unlike a typed client, fetch passes on no deadline.
  expect(await (await fetch(`${app.address('front')}/all`)).json()).toEqual(['found', 'stored', 'ab']);
});

it("sends one request when a call allows more time than its operation's timeoutMs", async () => {
  expect(await app.client(Slow).stated(undefined, { timeoutMs: 10_000 })).toBe('run 1');
  expect(statedRuns).toBe(1);
});
