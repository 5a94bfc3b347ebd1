import { grpcService } from 'holdfast/grpc';
import { defineService } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { ServiceA } from '../gen/service_a_pb.js';
import { clampEchoDelaySeconds } from './delay.ts';
import { DelayedCalls, describeDelayedCalls } from './delayed-calls.ts';

interface EchoQuery {
  readonly Querystring: { readonly msg?: string | readonly string[] };
}

const describeDelay = (_before: number, seconds: number): string =>
  seconds === 0 ? 'no longer delays its responses' : `now waits ${seconds} s before each response`;

/** Echoes a message over HTTP and gRPC, after a delay that can be changed at run time. */
export function echoServiceA(options: { readonly delaySeconds: number }) {
  let delaySeconds = clampEchoDelaySeconds(options.delaySeconds);
  const delayed = new DelayedCalls();

  return defineService({
    name: 'echo-a',
    label: 'A',
    http(app, { log, host, requireKey }) {
      host.messages?.track('delay', () => delaySeconds, describeDelay);
      host.messages?.track('delayed calls', () => delayed.counts, describeDelayedCalls);
      app.get<EchoQuery>('/echo', async (request, reply) => {
        const startedAtMs = host.clock.nowMs();
        const { msg: given = '' } = request.query;
        const msg = typeof given === 'string' ? given : (given[0] ?? '');
        if (delaySeconds > 0) await delayed.wait(host, delaySeconds, () => reply.raw.destroyed);
        if (log.enables('info')) {
          const latency_ms = Math.round(host.clock.nowMs() - startedAtMs);
          log.info({ endpoint: '/echo', status: 'ok', msg, latency_ms });
        }
        return { echo: msg };
      });
      app.get('/delay', () => ({ seconds: delaySeconds }));
      app.put<{ Body: unknown }>('/delay', { onRequest: requireKey }, (request) => {
        const body = request.body as { seconds?: unknown } | null | undefined;
        if (typeof body !== 'object' || body === null || Array.isArray(body)) {
          throw new HoldfastError('invalid_argument', 'Send the delay as {"seconds": 2}.');
        }
        delaySeconds = clampEchoDelaySeconds(body.seconds);
        host.messages?.readStates();
        log.info({ endpoint: '/delay', status: 'ok', seconds: delaySeconds });
        return { seconds: delaySeconds };
      });
    },
    grpc({ log, host }) {
      return [
        grpcService(ServiceA, {
          async echo({ msg }, call) {
            const startedAtMs = host.clock.nowMs();
            if (delaySeconds > 0) await delayed.wait(host, delaySeconds, () => call.signal.aborted);
            if (log.enables('info')) {
              const latency_ms = Math.round(host.clock.nowMs() - startedAtMs);
              log.info({ procedure: 'Echo', status: 'ok', latency_ms });
            }
            return { msg: JSON.stringify({ echo: msg }) };
          },
          healthCheck: () => ({ status: 'ok' }),
        }),
      ];
    },
  });
}
