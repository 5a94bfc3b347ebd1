import { defineService } from 'holdfast/service';
import { clientErrorMessageOf, createEchoServiceAClient, logErrorMessageOf } from './call-a.ts';
import type { CallProtocol } from './via.ts';

interface CallQuery {
  readonly Querystring: { readonly msg?: string | readonly string[]; readonly via?: unknown };
}

/** Forwards a message to A and returns the result. B stays healthy even if A is not. */
export function echoServiceB(options: { readonly via: CallProtocol }) {
  return defineService({
    name: 'echo-b',
    label: 'B',
    upstreams: ['echo-a'],
    addresses: (env) => ({ 'echo-a': env.SERVICE_A_URL }),
    defaultAddresses: { 'echo-a': ['http://127.0.0.1:8080'] },
    http(app, { calls, log, host }) {
      // The other protocol's client is made on first use, so that an HTTP service does not load gRPC.
      const clients = { [options.via]: createEchoServiceAClient(calls, options.via) };

      app.get<CallQuery>('/call-echo', async (request, reply) => {
        const asked = request.query.via;
        const via = asked === 'http' || asked === 'grpc' ? asked : options.via;
        const target = via === 'http' ? { endpoint: '/echo' } : { procedure: 'Echo' };
        clients[via] ??= createEchoServiceAClient(calls, via);
        const call = clients[via];

        const startedAtMs = host.clock.nowMs();
        const latencyMs = () => Math.round(host.clock.nowMs() - startedAtMs);
        const msg = [request.query.msg ?? ''].flat()[0] ?? '';
        if (log.enables('info')) log.info('calling', { service: 'A', ...target, msg });
        try {
          const echo = await call(msg);
          if (log.enables('info'))
            log.info({ endpoint: '/call-echo', status: 'ok', latency_ms: latencyMs() });
          return { service_b: 'ok', service_a: { echo } };
        } catch (failure) {
          const error = clientErrorMessageOf(failure);
          log.error({
            endpoint: '/call-echo',
            status: 'error',
            error: logErrorMessageOf(failure),
            latency_ms: latencyMs(),
          });
          return reply.code(503).send({ service_b: 'ok', service_a: 'unavailable', error });
        }
      });
    },
  });
}
