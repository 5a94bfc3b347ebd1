import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { type Calls, endToEndHeaders, type ResponseHeaders } from 'holdfast/calls';
import { HoldfastError } from 'holdfast/std';
import { mainInstanceName } from './address.ts';
import { limits } from './limits.ts';
import { sendJson } from './responses.ts';

// node:http is not imported, because that evaluates every export and so loads Node's WebSocket and fetch
// client.
const { METHODS } = process.getBuiltinModule('node:http');

/**
 * Forwards requests of every method to the upstream instance. Health and fault injection routes are served
 * locally.
 */
export function addProxyRoutes(app: FastifyInstance, calls: Calls): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, bytes, done) => done(null, bytes));
  for (const method of METHODS) {
    const isKnown = app.supportedMethods.includes(method);
    // The server handles CONNECT before routing.
    if (!isKnown && method !== 'CONNECT') app.addHttpMethod(method, { hasBody: true });
  }
  app.all('/*', (request, reply) => pass(calls, request, reply));
}

async function pass(calls: Calls, request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
  const gone = new AbortController();
  const abandon = (): void => gone.abort();
  reply.raw.once('close', abandon);
  try {
    const response = await calls.request(mainInstanceName, {
      method: request.method,
      path: request.raw.url as string,
      headers: Object.fromEntries(passedOn(request.headers).map(([name, value]) => [name, String(value)])),
      body: request.body instanceof Uint8Array ? request.body : undefined,
      timeoutMs: limits.forwardTimeoutMs,
      signal: gone.signal,
    });
    reply.code(response.status);
    for (const [name, value] of passedOn(response.headers)) reply.header(name, value);
    return reply.send(response.bytes.length === 0 ? undefined : response.bytes);
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    sendJson(reply, 503, '{"error":"Cannot forward request"}');
    return reply;
  } finally {
    reply.raw.off('close', abandon);
  }
}

/** Headers that are set anew for the next hop. */
const ownOfNext = new Set([
  'content-length',
  'date',
  'expect',
  'host',
  // The outgoing call derives these headers from the request's context.
  'traceparent',
  'tracestate',
  'x-holdfast-attempt',
  'x-holdfast-timeout-ms',
]);

function passedOn(headers: ResponseHeaders): ReturnType<typeof endToEndHeaders> {
  return endToEndHeaders(headers).filter(([name]) => !ownOfNext.has(name));
}
