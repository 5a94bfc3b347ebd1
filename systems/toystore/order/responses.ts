import type { JsonRouteResponse } from 'holdfast/service';
import { unreachable } from 'holdfast/std';
import { errorBody, errorResponse, purchaseRefusalResponses } from '../errors.ts';
import { dataResponse } from '../routes.ts';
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

/** Returns the response to a purchase or to an order query. */
export function responseOf(result: OrderResult | FindOrderResult, log: OrderLog): JsonRouteResponse {
  switch (result.kind) {
    case 'accepted':
      return dataResponse({ order_number: result.number });
    case 'found':
      return dataResponse(result.order);
    case 'refused':
      return errorResponse(...purchaseRefusalResponses[result.why]);
    case 'unknown':
      return errorResponse(404, 'order not found');
    case 'busy':
      return errorResponse(503, 'too many orders are looked up', retryAfter(limits.retryAfterS));
    case 'failed':
      return failureOf(result.why);
    case 'elsewhere':
      return elsewhere(log, result.mayHaveExecuted);
    default:
      return unreachable(result);
  }
}

const retryAfter = (seconds: number): JsonRouteResponse['headers'] => ({ 'retry-after': String(seconds) });

function failureOf(why: keyof typeof failures): JsonRouteResponse {
  if (why === 'key-reused') return errorResponse(409, failures[why]);
  // Insufficient Storage (RFC 4918, 11.5): the caller waits for another replica to lead.
  if (why === 'full') return errorResponse(507, failures[why], retryAfter(limits.fullRetryAfterS));
  return errorResponse(503, failures[why], retryAfter(limits.retryAfterS));
}

/** Misdirected request (RFC 9110, 15.5.20): another replica leads, or none does yet. */
function elsewhere(log: OrderLog, mayHaveExecuted = false): JsonRouteResponse {
  const { leader } = log.status();
  const message = leader === undefined ? 'there is no leader yet' : `replica ${leader.id} leads`;
  const known = leader === undefined ? null : { id: leader.id, address: leader.address };
  // Set only for a purchase that may complete without a retry.
  const doubt = mayHaveExecuted ? { may_have_executed: true } : {};
  return { status: 421, body: { ...errorBody({ status: 421, message }), leader: known, ...doubt } };
}
