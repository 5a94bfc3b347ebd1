import assert from 'node:assert/strict';
import { defineScenario } from 'holdfast/testing';
import Stripe from 'stripe';

const env = {
  SHOP_URL: 'https://prints.example',
  AUTH_SECRET: 'only-for-the-simulation-0123456789abcdef',
  SMTP_URL: 'smtp://mail.example:2525',
  STRIPE_KEY: 'sk_test_simulated',
  STRIPE_WEBHOOK_SECRET: 'whsec_simulated',
};
const id = '11111111-1111-4111-8111-111111111111';

export default defineScenario({
  env,
  externals: {
    'https://api.stripe.com': () => Response.json({ id: 'cs_1', url: 'https://checkout.example' }),
  },

  async setup({ address }) {
    const response = await fetch(`${address('gateway')}/api/auth/sign-up/email`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', origin: env.SHOP_URL },
      body: JSON.stringify({ name: 'Ada', email: 'ada@example.com', password: 'long enough' }),
    });
    assert.equal(response.status, 200, await response.text());
    return { cookie: response.headers.getSetCookie()[0].split(';')[0] };
  },

  /** The customer resubmits the form after an error, and Stripe redelivers its webhook. */
  async workload({ address, given, sleep }) {
    const post = async (path: string, request: RequestInit): Promise<void> => {
      for (let attempt = 1; attempt <= 40; attempt++) {
        const sent = fetch(address('gateway') + path, { method: 'POST', redirect: 'manual', ...request });
        const status = await sent.then((response) => response.status).catch(() => 503);
        if (status < 400) return;
        assert.ok(status >= 500, `${path} responded with ${status}`);
        await sleep(3_000);
      }
      assert.fail(`${path} never succeeded`);
    };

    const form = new FormData();
    form.set('id', id);
    form.set('title', 'Engine');
    form.set('artwork', new File(['%PDF-1.7'], 'engine.pdf', { type: 'application/pdf' }));
    await post('/api/orders', { headers: { cookie: given.cookie }, body: form });

    const event = {
      id: 'evt_1',
      type: 'checkout.session.completed',
      data: { object: { client_reference_id: id } },
    };
    const payload = JSON.stringify(event);
    const signature = Stripe.webhooks.generateTestHeaderString({
      payload,
      secret: env.STRIPE_WEBHOOK_SECRET,
    });
    const headers = { 'content-type': 'application/json', 'stripe-signature': signature };
    await Promise.all([1, 2].map(() => post('/api/stripe', { headers, body: payload })));
  },

  async invariant({ database, mails }) {
    const orders = await database('shop').selectFrom('orders').select('status').execute();
    assert.equal(orders.map(({ status }) => status).join(), 'paid');
    assert.match(mails()[0]?.html ?? 'no mail', /<b>Engine<\/b>/);
  },
});
