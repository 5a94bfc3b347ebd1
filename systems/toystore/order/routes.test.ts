import Fastify from 'fastify';
import { expect, it, onTestFinished } from 'vitest';
import { OrderTable } from './core/orders.ts';
import { addOrderRoutes } from './routes.ts';

const leader = { id: 3, address: '127.0.0.1:8113' };

/** Serves the routes of a follower whose log has this status, and which has order 0. */
function followerWith(status) {
  const orders = new OrderTable();
  orders.add('Tux', 1, 15.99);
  const parts = {
    book: { orders: orders.list() },
    log: { status: () => status },
    replica: { find: (_number, done) => done({ kind: 'elsewhere' }) },
  };
  const context = { host: {}, env: { variables: {} } };

  const app = Fastify();
  onTestFinished(() => app.close());
  void addOrderRoutes(app, parts, context);
  return app;
}

it.each([
  ['knows no leader', { leader: undefined }],
  ['cannot campaign, and so still names its last leader', { leader, problem: 'The disk is full.' }],
])('a follower serves its committed orders if it %s', async (_title, status) => {
  const app = followerWith(status);
  expect((await app.inject('/orders/0')).json()).toEqual({
    data: { number: 0, name: 'Tux', quantity: 1, price: 15.99 },
  });
  expect((await app.inject('/orders/1')).statusCode).toBe(421);
});

it('a healthy follower refers an order query to the leader', async () => {
  const response = await followerWith({ leader }).inject('/orders/0');
  expect(response.json()).toMatchObject({ error: { code: 421 }, leader });
});
