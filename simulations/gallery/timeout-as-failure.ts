// A transfer that times out is reported as failed, although the bank may have made it.
import assert from 'node:assert/strict';
import { defineApi, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';
import { deduplicatedExternalRequests, externals, fakeExternalApiUrl } from './provider.ts';

const isFixed = process.env.FIXED === 'true';
const Payouts = defineApi('payouts', {
  send: { input: z.string(), output: z.enum(['sent', 'failed', 'unknown']) },
});

export default implement(Payouts, {
  handlers: {
    async send(id) {
      try {
        const init = { method: 'POST', body: id, signal: AbortSignal.timeout(500) };
        const { ok, status } = await fetch(`${fakeExternalApiUrl}/transfers`, init);
        return ok ? 'sent' : status < 500 ? 'failed' : 'unknown';
      } catch {
        return isFixed ? 'unknown' : 'failed';
      }
    },
  },
});

export const scenario = defineScenario({
  externals,
  async workload({ client }) {
    const failed: string[] = [];
    await Promise.allSettled(
      ['t1', 't2', 't3'].map(
        async (id) => (await client(Payouts).send(id)) === 'failed' && failed.push(id),
      ),
    );
    return failed;
  },
  invariant(simulated) {
    assert.ok(
      !deduplicatedExternalRequests(simulated).some(({ body }) => simulated.result.includes(body)),
      'A failed transfer was made.',
    );
  },
});
