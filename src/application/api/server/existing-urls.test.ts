import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement, openApi } from '../index.ts';
import { startServices } from '../testing/index.ts';

const Vote = z.object({ id: z.int(), weight: z.int().default(1) });
const Votes = defineApi('votes', {
  cast: { http: 'POST /votes/:id', ignoresBody: true, input: Vote, output: Vote },
});
const votes = implement(Votes, {
  limits: { bodyBytesMax: 100 },
  rewriteUrl: (url, method) => (method === 'POST' ? url.replace(/^\/v1\//, '/') : url),
  handlers: { cast: (vote) => vote },
});

it('routes a request by its rewritten URL', async () => {
  await using app = await startServices([votes]);
  const response = await fetch(`${app.address('votes')}/v1/votes/7?weight=2`, { method: 'POST' });
  expect(await response.json()).toEqual({ id: 7, weight: 2 });
});

it('takes the input from the URL and discards a bounded body with ignoresBody', async () => {
  await using app = await startServices([votes]);
  const post = (body: string) => fetch(`${app.address('votes')}/votes/7`, { method: 'POST', body });
  for (const body of ['not JSON', '{"weight":5}']) {
    expect(await (await post(body)).json()).toEqual({ id: 7, weight: 1 });
  }
  expect((await post('x'.repeat(101))).status).toBe(413);
  expect(await app.client(Votes).cast({ id: 7, weight: 3 })).toEqual({ id: 7, weight: 3 });
  expect(openApi([Votes]).paths['/votes/{id}'].post).not.toHaveProperty('requestBody');
});
