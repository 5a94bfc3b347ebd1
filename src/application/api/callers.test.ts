import { expect, it, onTestFinished } from 'vitest';
import * as z from 'zod';
import { defineApi, implement } from './index.ts';
import { startServices } from './testing/index.ts';

const Payments = defineApi('payments', { refund: { callers: ['orders'], output: z.string() } });
const payments = implement(Payments, { handlers: { refund: () => 'refunded' } });

const Orders = defineApi('orders', { ask: { output: z.string() } });
const Reports = defineApi('reports', { ask: { output: z.string() } });
const callerOf = (api) =>
  implement(api, {
    uses: { payments: Payments },
    handlers: { ask: (_, { payments }) => payments.refund().catch(({ code }) => code) },
  });

it("enforces a list of callers in a test, and admits the test's own client", async () => {
  const services = await startServices([payments, callerOf(Orders), callerOf(Reports)]);
  onTestFinished(() => services.stop());

  expect(await services.client(Orders).ask()).toBe('refunded');
  expect(await services.client(Reports).ask()).toBe('permission_denied');
  expect(await services.client(Payments).refund()).toBe('refunded');
});
