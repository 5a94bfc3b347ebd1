import { type ExportedSpan, OtlpSink, ServiceProcess } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { ToystoreUnderTest } from './testing/toystore.ts';

let sink: OtlpSink;
let store: ToystoreUnderTest | undefined;
let gateway: ServiceProcess | undefined;

afterEach(async () => {
  await gateway?.kill();
  await store?.stop();
  sink.stop();
});

it('an order is one trace, from the gateway to the catalog', async () => {
  sink = await OtlpSink.start();
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url, OTEL_TRACES_SAMPLER: 'parentbased_always_on' };
  store = await ToystoreUnderTest.start({ env });
  // The test gateway resolves the service `up` to UPSTREAM.
  gateway = await new ServiceProcess('src/servers/gateway/testing/main.ts', {
    env: {
      ...env,
      UPSTREAM: store.frontEnd.url,
      HOLDFAST_ROUTES: JSON.stringify([{ prefix: '/toystore', service: 'up', timeoutMs: 12_000 }]),
    },
  }).start();
  expect(await gateway.ask('POST', '/toystore/orders', { name: 'Tux', quantity: 1 })).toMatchObject({
    status: 200,
  });
  const way = await sink.find(({ spans }) => {
    const last = spans.find((span) => isOf(span, 'toystore-catalog') && span.name === 'POST /orders');
    const found = last && wayTo(last, spans);
    return found?.[0]?.parentSpanId === undefined ? found : undefined;
  });
  expect(way.map(({ resource, name }) => `${resource['service.name']}: ${name}`)).toEqual([
    'gateway: POST /toystore/*',
    'gateway: POST up',
    'toystore: POST /orders',
    expect.stringMatching(/^toystore: POST toystore-order-\d$/),
    'toystore-order: POST /orders',
    'toystore-order: POST toystore-catalog',
    'toystore-catalog: POST /orders',
  ]);
  expect(new Set(way.map(({ traceId }) => traceId)).size).toBe(1);
  // The trace also includes the log append on the other replicas.
  const copied = await sink.find(({ spans }) => spans.find(({ name }) => name === 'log append'));
  expect(copied).toMatchObject({ traceId: way[0]?.traceId, parentSpanId: way[4]?.spanId });
  expect(copied.resource['service.instance.id']).not.toBe(way[4]?.resource['service.instance.id']);
});

const isOf = ({ resource }: ExportedSpan, service: string): boolean => resource['service.name'] === service;

/** Returns the path to a span from its oldest exported ancestor. */
function wayTo(span: ExportedSpan, spans: readonly ExportedSpan[]): readonly ExportedSpan[] {
  const parent = spans.find(({ spanId }) => spanId === span.parentSpanId);
  return parent === undefined ? [span] : [...wayTo(parent, spans), span];
}
