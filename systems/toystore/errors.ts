import type { FastifyReply } from 'fastify';
import type { JsonRouteResponse } from 'holdfast/service';
import type { PurchaseRefusal } from './catalog/core/entries.ts';

/** The status and message with which both the catalog and the order service refuse a purchase. */
export const purchaseRefusalResponses: Readonly<
  Record<PurchaseRefusal, readonly [status: number, message: string]>
> = {
  'unknown-product': [404, 'product not found'],
  'not-enough-stock': [400, 'not enough stock'],
};

/** The body of every error response in the toy store. */
export function errorBody({ status, message }: { status: number; message: string }) {
  return { error: { code: status, message } };
}

export function errorResponse(
  status: number,
  message: string,
  headers?: JsonRouteResponse['headers'],
): JsonRouteResponse {
  return { status, headers, body: errorBody({ status, message }) };
}

export function sendError(reply: FastifyReply, status: number, message: string): FastifyReply {
  return reply.code(status).send(errorBody({ status, message }));
}
