import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startServices } from 'holdfast/testing';
import { Mail, Orders } from './contracts.ts';
import mail from './mail.ts';
import orders from './orders.ts';
import payments from './payments.ts';

// The services run in this process, on free ports and with empty databases.
const shop = await startServices([orders, payments, mail]);
after(() => shop.stop());

test('an order that is sent twice is charged and confirmed once', async () => {
  const order = { id: 'o1', email: 'ada@example.com', cents: 250 };
  assert.deepEqual(await shop.client(Orders).place(order), await shop.client(Orders).place(order));
  await shop.delivered();
  assert.deepEqual(await shop.client(Mail).inbox(order), ['Order o1 is paid.']);
});

test('a declined order gets no mail', async () => {
  const order = { id: 'o2', email: 'bob@example.com', cents: 99_999 };
  const { error } = await shop.client(Orders).place.result(order);
  assert.equal(error?.data.limit, 10_000);
  await shop.delivered();
  assert.deepEqual(await shop.client(Mail).inbox(order), []);
});
