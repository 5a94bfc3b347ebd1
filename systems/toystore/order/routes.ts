import { Readable } from 'node:stream';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { HoldfastError } from 'holdfast';
import { currentContext, currentTraceparent } from 'holdfast/calls';
import type { Clock } from 'holdfast/host';
import type { ServiceContext } from 'holdfast/service';
import type { ZodType } from 'zod';
import { OrderNumber, Purchase } from '../front-end/contract.ts';
import type { OrderBook } from './core/book.ts';
import { limits } from './limits.ts';
import { ordersToCsv, ordersToJson } from './listing.ts';
import type { OrderLog, OrderReplica } from './order-replica.ts';
import { sendOrderResult } from './responses.ts';

export interface OrderRoutesOptions {
  readonly book: OrderBook;
  readonly log: OrderLog;
  readonly replica: OrderReplica;
}

interface Numbered {
  readonly Params: { readonly number: string };
}

/** Each route also accepts one trailing slash. */
const ends = ['', '/'];

/** Registers the public routes. They return this replica's view, which may lag behind the leader's. */
export function addPublicRoutes(app: FastifyInstance, { book, log }: OrderRoutesOptions): void {
  for (const end of ends) {
    app.get(`/ping${end}`, () => ({ message: 'Order service is responsive' }));
    app.get(`/leader${end}`, () => {
      const { leader, term } = log.status();
      return { leader_id: leader?.id ?? null, term };
    });
    app.get(`/get_last_order_number${end}`, () => ({ order_number: book.orders.length - 1 }));
    app.get<Numbered>(`/get_missed_orders/:number${end}`, ({ params }, reply) => {
      const after = /^-?\d{1,15}$/.test(params.number) ? Number(params.number) : undefined;
      if (after === undefined)
        throw new HoldfastError('invalid_argument', 'the order number must be a number');
      return send(reply, 'application/json', ordersToJson(book.orders, Math.max(0, after + 1)));
    });
    app.get(`/orders.csv${end}`, (_request, reply) => send(reply, 'text/csv', ordersToCsv(book.orders)));
  }
}

/** Registers the routes that only the leader serves, for the front ends. */
export function addOrderRoutes(
  app: FastifyInstance,
  options: OrderRoutesOptions,
  context: ServiceContext,
): void {
  const { replica, log } = options;
  const { clock, random } = context.host;
  const guard = { onRequest: context.requireCaller('toystore') };
  for (const end of ends) {
    // Handlers return nothing, because they respond from callbacks.
    app.post(`/orders${end}`, guard, ({ body, headers }, reply) => {
      const purchase = parse(Purchase, body);
      if (purchase.name.length > limits.nameCharactersMax) {
        sendOrderResult(reply, { kind: 'refused', why: 'unknown-product' }, log);
        return;
      }
      const key = String(headers['idempotency-key'] || Buffer.from(random.bytes(16)).toString('hex'));
      const request = { ...purchase, key, timeoutMs: timeLeft(clock), traceparent: currentTraceparent() };
      const leave = replica.order(request, (result) => sendOrderResult(reply, result, log));
      reply.raw.once('close', () => {
        leave();
        // End the response, so that the service counts the request as finished.
        if (!reply.raw.writableEnded) reply.raw.end();
      });
    });
    app.get<Numbered>(`/orders/:number${end}`, guard, ({ params }, reply) => {
      // An impossible order number is not rejected here, because only the leader may report an order as
      // missing.
      const number = parse(OrderNumber, params.number);
      replica.find(number, (result) => sendOrderResult(reply, result, log));
    });
  }
}

/** Validates a request as the front end does. */
function parse<T>(schema: ZodType<T>, value: unknown): T {
  const { data, error } = schema.safeParse(value);
  if (error !== undefined) throw new HoldfastError('invalid_argument', String(error.issues[0]?.message));
  return data;
}

/** Returns the time until the caller's deadline, if it sent one. */
function timeLeft(clock: Clock): number | undefined {
  const deadlineMs = currentContext()?.deadlineMs;
  return deadlineMs === undefined ? undefined : Math.max(0, deadlineMs - clock.nowMs());
}

/** Streams the body with backpressure, since its length is not known in advance. */
function send(reply: FastifyReply, type: string, parts: Iterable<string>): FastifyReply {
  return reply.type(`${type}; charset=utf-8`).send(Readable.from(parts, { objectMode: false }));
}
