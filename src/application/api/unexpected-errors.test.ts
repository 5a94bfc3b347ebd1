import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { createLogger } from '../../foundation/telemetry/index.ts';
import { startService } from '../service/index.ts';
import { OtlpSink } from '../service/testing/index.ts';
import { defineApi, implement } from './index.ts';

it('puts the stack and causes of an unexpected error in the log and the span, not the response', async () => {
  const sink = await OtlpSink.start();
  onTestFinished(() => sink.stop());
  const lines: string[] = [];
  const go = () => Promise.reject(new Error('outer', { cause: { code: 402, message: 'card expired' } }));
  const service = await startService(
    implement(defineApi('bug', { go: { http: 'GET /go' } }), { handlers: { go } }),
    {
      host: nodeHost({ faultsAllowed: false }),
      env: { HOLDFAST_REGISTRY: 'none', OTEL_EXPORTER_OTLP_ENDPOINT: sink.url },
      log: createLogger({ format: 'text', level: 'error', write: (line) => lines.push(line) }),
      limits: { telemetryFlushMs: 10_000 },
    },
  );
  const body = await (await fetch(`${service.address}/go`)).json();
  await service.drain();
  expect(body).toEqual({ error: { code: 'internal', message: 'The service failed to respond.' } });
  const stack = expect.stringMatching(
    /Error: outer.*unexpected-errors\.test\.ts\S*:\d+.*Caused by: card expired/s,
  );
  expect(lines).toEqual([stack]);
  expect(sink.spans.find(({ name }) => name === 'GET /go')?.attributes).toMatchObject({
    'exception.message': 'outer: card expired (402)',
    'exception.stacktrace': stack,
  });
});
