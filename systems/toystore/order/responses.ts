import type { FastifyReply } from 'fastify';
import { unreachable } from 'holdfast/std';
import { errorBody, purchaseRefusalResponses, sendError } from '../errors.ts';
import type { OrderResult } from './core/events.ts';
import { limits } from './limits.ts';
import type { FindOrderResult, OrderLog } from './order-replica.ts';

const failures = {
  late: 'the order could not be completed in time: it was given up, and nothing was bought',
  busy: 'too much is in flight: nothing was bought; try again in a moment',
  full: 'the disk is full: nothing was bought; free disk space, or try again later',
  'key-reused':
    'this Idempotency-Key was used for another toy or quantity: nothing was bought; use a new key',
  'already-settled':
    "the store's orders are older than its catalog: nothing was bought; its operator must restore both " +
    'from the same backup',
} as const;

/** Sends the result of a purchase or of an order query. */
export function sendOrderResult(
  reply: FastifyReply,
  result: OrderResult | FindOrderResult,
  log: OrderLog,
): FastifyReply {
  switch (result.kind) {
    case 'accepted':
      return reply.send({ data: { order_number: result.number } });
    case 'found':
      return reply.send({ data: result.order });
    case 'refused':
      return sendError(reply, ...purchaseRefusalResponses[result.why]);
    case 'unknown':
      return sendError(reply, 404, 'order not found');
    case 'busy':
      return sendError(
        reply.header('retry-after', limits.retryAfterS),
        503,
        'too many orders are looked up',
      );
    case 'failed': {
      if (result.why === 'key-reused') return sendError(reply, 409, failures[result.why]);

      // Insufficient Storage (RFC 4918, 11.5): the caller waits for another replica to lead.
      const [status, retryAfterS] =
        result.why === 'full' ? [507, limits.fullRetryAfterS] : [503, limits.retryAfterS];
      return sendError(reply.header('retry-after', retryAfterS), status, failures[result.why]);
    }
    case 'elsewhere':
      return sendElsewhere(reply, log, result.mayHaveExecuted);
    default:
      return unreachable(result);
  }
}

/** Misdirected request (RFC 9110, 15.5.20): another replica leads, or none does yet. */
function sendElsewhere(reply: FastifyReply, log: OrderLog, mayHaveExecuted = false): FastifyReply {
  const { leader } = log.status();
  const message = leader === undefined ? 'there is no leader yet' : `replica ${leader.id} leads`;
  const known = leader === undefined ? null : { id: leader.id, address: leader.address };
  // Set only for a purchase that may complete without a retry.
  const doubt = mayHaveExecuted ? { may_have_executed: true } : {};
  return reply.code(421).send({ ...errorBody({ status: 421, message }), leader: known, ...doubt });
}
