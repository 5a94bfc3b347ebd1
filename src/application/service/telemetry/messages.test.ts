import { afterEach, expect, it } from 'vitest';
import { currentTraceparent } from '../../../network/calls/index.ts';
import type { ServiceContext } from '../define.ts';
import { OtlpSink } from '../testing/otlp-sink.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

let sink: OtlpSink;
let subject: ServiceUnderTest;

afterEach(async () => {
  await subject.stop();
  sink.stop();
});

it('handleMessage records a span per message and continues a propagated trace', async () => {
  sink = await OtlpSink.start();
  let context: ServiceContext | undefined;
  const http = (_: unknown, given: ServiceContext): void => {
    context = given;
  };
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url };
  subject = await startUnderTest({ http }, { env, limits: { telemetryFlushMs: 10_000 } });
  const handle = context?.handleMessage as ServiceContext['handleMessage'];
  const sent = await handle({ name: 'first' }, async () => currentTraceparent());
  handle({ name: 'second', traceparent: sent }, () => {});
  await expect(handle({ name: 'third' }, () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  await subject.service.drain();
  const [first, second, third] = ['first', 'second', 'third'].map((name) =>
    sink.spans.find((span) => span.name === name),
  );
  expect(first).toMatchObject({ kind: 5 });
  expect(second).toMatchObject({ traceId: first?.traceId, parentSpanId: first?.spanId });
  expect(third?.status).toMatchObject({ code: 2 });
  expect(third?.traceId).not.toBe(first?.traceId);
});
