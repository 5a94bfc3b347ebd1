import type { FastifyReply } from 'fastify';
import type { CallResponse } from 'holdfast/calls';
import { HoldfastError } from 'holdfast/std';

const jsonType = 'application/json; charset=utf-8';

/** JSON that is text already. */
export function sendJson(reply: FastifyReply, status: number, json: string): FastifyReply {
  return reply.code(status).header('content-type', jsonType).send(json);
}

export function sendError(reply: FastifyReply, status: number, message: string): FastifyReply {
  return sendJson(reply, status, JSON.stringify({ error: { code: status, message } }));
}

/** The order service's statuses that are passed on to clients. All others are internal. */
const passedOn = new Set([200, 400, 404, 431, 503]);

/** Forwards a response of the order service, which uses the front end's format. */
export function passOn(reply: FastifyReply, answer: CallResponse): FastifyReply {
  if (!passedOn.has(answer.status)) {
    throw new HoldfastError('internal', `The order service responded with status ${answer.status}.`);
  }
  const retryAfter = answer.headers['retry-after'];
  if (retryAfter !== undefined) reply.header('retry-after', retryAfter);
  return sendJson(reply, answer.status, answer.text());
}
