import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Random } from 'holdfast/host';
import type { LeaderClient } from 'holdfast/replicas';
import { limits } from './limits.ts';
import {
  orderNumberIn,
  type Purchase,
  plainQuery,
  purchaseIn,
  quantityIn,
  quantityInBody,
} from './requests.ts';
import { passOn, sendError } from './responses.ts';

interface Numbered {
  readonly Params: { readonly number: string };
}

interface InPath {
  readonly Params: { readonly name: string; readonly quantity: string };
}

/** Registers the routes that buy by path and look up an order. They ignore the body. */
export function addOrderRoutes(app: FastifyInstance, orders: LeaderClient, random: Random): void {
  const answer = async (text: string, reply: FastifyReply): Promise<FastifyReply> => {
    // What remains of /orders// and of /order alone.
    const number = text === '' ? undefined : orderNumberIn(text);
    if (number === undefined) return sendError(reply, 404, 'order not found');
    const path = `/orders/${number}`;
    return passOn(reply, await orders.request({ method: 'GET', path, timeoutMs: limits.orderQueryMs }));
  };
  for (const end of ['', '/']) {
    app.get<Numbered>(`/orders/:number${end}`, ({ params }, reply) => answer(params.number, reply));
    app.get<Numbered>(`/order/:number${end}`, ({ params }, reply) => answer(params.number, reply));
    app.get(`/order${end}`, ({ raw }, reply) => answer(plainQuery(raw.url as string), reply));
    app.post<InPath>(`/orders/:name/:quantity${end}`, (request, reply) => {
      const { name, quantity } = request.params;
      return buy({ name, quantity: quantityIn(quantity) }, request, reply, { orders, random });
    });
  }
}

/** Registers the route that buys by request body. */
export function addPurchaseRoute(app: FastifyInstance, orders: LeaderClient, random: Random): void {
  for (const end of ['', '/']) {
    app.post(`/orders${end}`, (request, reply) =>
      buy(purchaseIn(request.body), request, reply, { orders, random }),
    );
    app.post(`/order${end}`, (request, reply) =>
      buy(purchaseIn(request.body, 'toy'), request, reply, { orders, random }),
    );
    app.post<{ Params: { name: string } }>(`/orders/:name${end}`, (request, reply) => {
      const { name } = request.params;
      if (name === '') return sendError(reply, 404, 'product not found');
      return buy({ name, quantity: quantityInBody(request.body) }, request, reply, { orders, random });
    });
  }
}

/** Always sends an idempotency key, so that a retry at another replica does not buy twice. */
async function buy(
  purchase: Purchase,
  { headers }: Pick<FastifyRequest, 'headers'>,
  reply: FastifyReply,
  { orders, random }: { readonly orders: LeaderClient; readonly random: Random },
): Promise<FastifyReply> {
  const given = headers['idempotency-key'];
  const key = typeof given === 'string' && given !== '' ? given : newKey(random);
  const request = { method: 'POST', path: '/orders', json: purchase } as const;
  const timeoutMs = limits.purchaseMs;
  return passOn(
    reply,
    await orders.request({ ...request, headers: { 'idempotency-key': key }, timeoutMs }),
  );
}

const newKey = (random: Random): string => Buffer.from(random.bytes(16)).toString('base64url');
