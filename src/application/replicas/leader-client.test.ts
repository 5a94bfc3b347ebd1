import { expect, it } from 'vitest';
import { manualClock } from '../../foundation/host/testing/index.ts';
import { LeaderClient } from './leader-client.ts';

/** Sends a POST to a leader whose attempts each take `attemptMs`, and have the statuses of `statusOf`. */
async function post({ timeoutMs, attemptMs, statusOf = () => 507 }) {
  const clock = manualClock();
  const random = { uint32: () => 1 };
  const startsMs = [];
  const responseOf = (status) => ({ status, text: () => '{}' });
  async function request(_replica, { method }) {
    if (method !== 'POST') return responseOf(200);

    const startMs = clock.nowMs();
    startsMs.push(startMs);
    await new Promise((resolve) => clock.setTimer(attemptMs, resolve));
    return responseOf(statusOf(startMs));
  }

  const context = { host: { clock, random }, log: { info() {} }, env: {}, callsBy: () => ({ request }) };
  const client = new LeaderClient(context, { label: 'The log', checkPath: '/' });
  client.setReplicas([{ id: 'log-1', host: '127.0.0.1', port: 1 }]);
  const outcome = client.request({ method: 'POST', path: '/', timeoutMs }).catch((error) => error);
  await clock.advance(timeoutMs);
  return { outcome: await outcome, lastStartMs: startsMs.at(-1) };
}

const nothingDone = {
  code: 'unavailable',
  mayHaveExecuted: false,
  message: expect.stringContaining('has a full disk: nothing was done'),
};

it.each([700, 800, 900, 1_000, 2_000])(
  'starts no attempt in the last 400 of %i ms after a full disk',
  async (timeoutMs) => {
    for (const attemptMs of [100, 200, 300]) {
      const { outcome, lastStartMs } = await post({ timeoutMs, attemptMs });
      expect(outcome).toMatchObject(nothingDone);
      expect(lastStartMs).toBeLessThanOrEqual(timeoutMs - 400);
    }
  },
);

it('knows the outcome of an attempt that outlasts the wait for another leader', async () => {
  const slow = { timeoutMs: 10_000, attemptMs: 1_500 };
  expect((await post(slow)).outcome).toMatchObject(nothingDone);

  const statusOf = (startMs) => (startMs < 4_500 ? 507 : 200);
  expect((await post({ ...slow, statusOf })).outcome).toMatchObject({ status: 200 });
});

it("reports an unknown outcome if the request's own deadline interrupts an attempt", async () => {
  const { outcome } = await post({ timeoutMs: 2_500, attemptMs: 1_500 });
  expect(outcome).toMatchObject({ code: 'deadline_exceeded' });
});
