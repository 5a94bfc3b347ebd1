import type { FastifyInstance, FastifyReply, FastifyRequest, onRequestHookHandler } from 'fastify';
import { isLoopback } from '../../../application/service/index.ts';
import { HttpProblem } from '../errors.ts';
import type { TelemetryIntake } from '../intake.ts';
import { otlpSignals, type RawRequest } from './decode.ts';
import { contentTypes, encodeFailureResponse, encodeSuccessResponse } from './responses.ts';

/** OTLP/HTTP: `POST /v1/logs`, `/v1/traces` and `/v1/metrics`. */
export function addOtlpRoutes(
  app: FastifyInstance,
  intake: TelemetryIntake,
  requireKey: onRequestHookHandler,
): void {
  app.register(async (scope) => {
    scope.removeAllContentTypeParsers();
    // The handler reads the body itself, because it knows how much is already queued.
    scope.addContentTypeParser('*', (_request, _body, done) => done(null));
    scope.addHook('onSend', async (request, reply, payload) => {
      return reply.statusCode < 400 ? payload : statusInstead(request, reply, String(payload));
    });
    for (const signal of otlpSignals) {
      const admit: onRequestHookHandler = (_request, _reply, done) => {
        intake.admit(signal);
        done();
      };
      const onRequest = [requireKeyUnlessLocal(requireKey), admit];
      scope.post(`/v1/${signal}`, { onRequest }, async (request, reply) => {
        const { isJson, isGzipped } = encodingOf(request);
        const { 'idempotency-key': key } = request.headers;
        const stored = await intake.take({ signal, isJson, isGzipped }, request.raw, String(key ?? ''));
        reply.type(isJson ? contentTypes.json : contentTypes.protobuf);
        return encodeSuccessResponse(signal, isJson, stored);
      });
    }
  });
}

/** Local clients need no key, so that any OTLP program works unchanged. */
export function requireKeyUnlessLocal(requireKey: onRequestHookHandler): onRequestHookHandler {
  return function (request, reply, done) {
    if (isLoopback(request.ip.replace(/^::ffff:/, ''))) done();
    else requireKey.call(this, request, reply, done);
  };
}

function encodingOf({ headers }: FastifyRequest): Pick<RawRequest, 'isJson' | 'isGzipped'> {
  const type = typeOf(headers['content-type']);
  if (type !== contentTypes.json && type !== contentTypes.protobuf) {
    const text = `Send OTLP as ${contentTypes.protobuf} or as ${contentTypes.json}.`;
    throw new HttpProblem(415, 'invalid_argument', text);
  }
  const encoding = headers['content-encoding']?.trim().toLowerCase() ?? 'identity';
  if (encoding !== 'gzip' && encoding !== 'identity') {
    throw new HttpProblem(415, 'invalid_argument', 'Send the body uncompressed, or compressed with gzip.');
  }
  return { isJson: type === contentTypes.json, isGzipped: encoding === 'gzip' };
}

function typeOf(contentType: string | undefined): string {
  return contentType?.split(';', 1)[0]?.trim().toLowerCase() ?? '';
}

/** OTLP wants every error as a google.rpc.Status, encoded as the request is. */
function statusInstead(request: FastifyRequest, reply: FastifyReply, payload: string): string | Buffer {
  const { error } = JSON.parse(payload) as { readonly error: { readonly message: string } };
  const isJson = typeOf(request.headers['content-type']) !== contentTypes.protobuf;
  reply.type(isJson ? contentTypes.json : contentTypes.protobuf);
  return encodeFailureResponse(error.message, isJson);
}
