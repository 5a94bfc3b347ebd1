import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { after, type Clock } from 'holdfast/host';
import { guardUnlessLab, type ServiceContext } from 'holdfast/service';
import { z } from 'zod';
import { sendError } from '../errors.ts';
import { integerOrText } from '../forms.ts';
import { Purchase } from '../front-end/contract.ts';
import { routeEndings } from '../routes.ts';
import { limits } from './limits.ts';
import type { OrderLog } from './order-replica.ts';
import { parseRequest, withName } from './requests.ts';
import type { OrderRoutesOptions } from './routes.ts';
import { synchronize } from './synchronize.ts';

/** Clients often take an id from their environment, and send it as text. */
const wholeNumber = (name: string) =>
  z.preprocess(
    (value) => (typeof value === 'string' ? integerOrText(value) : value),
    z.int(`${name} must be a whole number`),
  );

const LeaderNotice = z.object({ leader_id: wholeNumber('leader_id') }, 'the body must have a leader_id');
const ReplicatedOrder = z.object(
  { order_number: wholeNumber('order_number'), ...Purchase.shape },
  'the body must have an order_number, a name and a quantity',
);

/**
 * Registers the requests with which a classic primary-backup store chooses its leader and copies its orders.
 * Here Raft does both, so they only wait for it, and report whether the caller's statement is true.
 */
export function addReplicationRoutes(
  app: FastifyInstance,
  options: OrderRoutesOptions,
  context: ServiceContext,
): void {
  const { book, log } = options;
  const { clock } = context.host;
  const guard = { onRequest: guardUnlessLab(context.env, context.requireCaller('toystore')) };

  async function confirmLeader({ body }: FastifyRequest, reply: FastifyReply): Promise<unknown> {
    const { leader_id: expected } = parseRequest(LeaderNotice, body);
    const actual = await waitForLeader(log, expected, clock);
    if (actual === expected) return { message: `Replica ${actual} is the leader` };
    if (actual !== undefined) return sendError(reply, 409, `the replicas have elected replica ${actual}`);

    reply.header('retry-after', limits.retryAfterS);
    return sendError(reply, 503, 'there is no leader: try again in a moment');
  }

  async function confirmOrder({ body }: FastifyRequest, reply: FastifyReply): Promise<unknown> {
    const { order_number: number, name, quantity } = parseRequest(ReplicatedOrder, withName(body));
    await synchronize(options, clock);

    const order = number < 0 ? undefined : book.orders.at(number);
    if (order === undefined) {
      return sendError(reply, 409, `there is no order ${number}: place orders with POST /orders`);
    }
    if (order.name !== name || order.quantity !== quantity) {
      return sendError(reply, 409, `order ${number} is for ${order.quantity} ${order.name}`);
    }
    return { message: `This replica has order ${number}` };
  }

  for (const end of routeEndings) {
    app.post(`/leaderselection${end}`, guard, confirmLeader);
    app.post(`/inform_replica${end}`, guard, confirmLeader);
    app.post(`/replicate_order${end}`, guard, confirmOrder);
  }
}

/** Resolves to the leader's id as soon as it is the expected one, or else at the timeout. */
async function waitForLeader(log: OrderLog, expected: number, clock: Clock): Promise<number | undefined> {
  const deadlineMs = clock.nowMs() + limits.leaderWaitMs;
  while (liveLeaderOf(log) !== expected && clock.nowMs() < deadlineMs) await after(clock, limits.tickMs);
  return liveLeaderOf(log);
}

function liveLeaderOf(log: OrderLog): number | undefined {
  const { leader, hasLeader } = log.status();
  return hasLeader ? leader?.id : undefined;
}
