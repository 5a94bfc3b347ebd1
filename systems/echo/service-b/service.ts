import { defineService } from 'holdfast/service';
import { clientErrorMessageOf, createEchoServiceAClient, logErrorMessageOf } from './call-a.ts';
import type { CallProtocol } from './via.ts';

interface CallQuery {
  readonly Querystring: { readonly msg?: string | readonly string[] };
}

/** Forwards a message to A and returns the result. B stays healthy even if A is not. */
export function echoServiceB(options: { readonly via: CallProtocol }) {
  return defineService({
    name: 'echo-b',
    label: 'B',
    upstreams: ['echo-a'],
    addresses: (env) => ({ 'echo-a': env.SERVICE_A_URL }),
    http(app, { calls, log, host }) {
      const call = createEchoServiceAClient(calls, options.via);
      const target = options.via === 'http' ? { endpoint: '/echo' } : { procedure: 'Echo' };
      app.get<CallQuery>('/call-echo', async (request, reply) => {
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
