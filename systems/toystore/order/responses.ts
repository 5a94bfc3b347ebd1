import type { FastifyReply } from 'fastify';
import { unreachable } from 'holdfast/std';
import type { Refusal } from './core/commands.ts';
import type { OrderResult } from './core/events.ts';
import { limits } from './limits.ts';
import type { FindResult, OrderLog } from './order-replica.ts';

const refusals: Readonly<Record<Refusal, readonly [status: number, message: string]>> = {
  'unknown-product': [404, 'product not found'],
  'not-enough-stock': [400, 'not enough stock'],
};

const failures = {
  late: 'the order could not be completed in time: it was given up, and nothing was bought',
  busy: 'too much is in flight: nothing was bought; try again in a moment',
  full: 'the disk is full: nothing was bought; free disk space, or try again later',
} as const;

function sendJson(reply: FastifyReply, status: number, json: string): void {
  reply.code(status).header('content-type', 'application/json; charset=utf-8').send(json);
}

function sendError(reply: FastifyReply, status: number, message: string): void {
  sendJson(reply, status, JSON.stringify({ error: { code: status, message } }));
}

export function sendResult(reply: FastifyReply, result: OrderResult, log: OrderLog): void {
  switch (result.kind) {
    case 'accepted':
      sendJson(reply, 200, `{"data":{"order_number":${result.number}}}`);
      return;
    case 'refused':
      sendError(reply, ...refusals[result.why]);
      return;
    case 'failed': {
      // Insufficient Storage (RFC 4918, 11.5): the caller waits for another replica to lead.
      const [status, retryAfterS] =
        result.why === 'full' ? [507, limits.fullRetryAfterS] : [503, limits.retryAfterS];
      sendError(reply.header('retry-after', String(retryAfterS)), status, failures[result.why]);
      return;
    }
    case 'elsewhere':
      sendElsewhere(reply, log, result.mayHaveExecuted);
      return;
    default:
      unreachable(result);
  }
}

export function sendFound(reply: FastifyReply, result: FindResult, log: OrderLog): void {
  switch (result.kind) {
    case 'found':
      sendJson(reply, 200, JSON.stringify({ data: result.order }));
      return;
    case 'unknown':
      sendError(reply, 404, 'order not found');
      return;
    case 'busy':
      sendError(
        reply.header('retry-after', String(limits.retryAfterS)),
        503,
        'too many orders are looked up',
      );
      return;
    case 'elsewhere':
      sendElsewhere(reply, log);
      return;
    default:
      unreachable(result);
  }
}

/** Misdirected request (RFC 9110, 15.5.20): another replica leads, or none does yet. */
function sendElsewhere(reply: FastifyReply, log: OrderLog, mayHaveExecuted = false): void {
  const { leader } = log.status();
  const message = leader === undefined ? 'there is no leader yet' : `replica ${leader.id} leads`;
  const known = leader === undefined ? null : { id: leader.id, address: leader.address };
  // Set only for a purchase that may complete without a retry.
  const doubt = mayHaveExecuted ? { may_have_executed: true } : {};
  sendJson(reply, 421, JSON.stringify({ error: { code: 421, message }, leader: known, ...doubt }));
}
