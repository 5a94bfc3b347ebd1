// A charge is sent again after an error, although the first one may have gone through.

import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';
import { deduplicatedExternalRequests, externals, fakeExternalApiUrl } from './provider.ts';

const isFixed = process.env.FIXED === 'true';
const Shop = defineApi('shop', { pay: { input: z.string() } });

export default implement(Shop, {
  handlers: {
    async pay(order) {
      const key = encodeURIComponent(order);
      const headers: Record<string, string> = isFixed ? { 'idempotency-key': key } : {};

      for (let attempt = 0; attempt < 3; attempt++) {
        const response = await fetch(`${fakeExternalApiUrl}/charges`, {
          method: 'POST',
          headers,
          body: order,
        }).catch(() => undefined);
        if (response?.ok) return;
        await setTimeout(100 * 2 ** attempt);
      }
      throw new Error('The provider is down.');
    },
  },
});

export const scenario = defineScenario({
  externals,
  workload: ({ client }) => Promise.allSettled(['o1', 'o2', 'o3'].map((order) => client(Shop).pay(order))),
  invariant(simulated) {
    const charged = deduplicatedExternalRequests(simulated).map(({ body }) => body);
    assert.equal(charged.length, new Set(charged).size, 'An order was charged twice.');
  },
});
