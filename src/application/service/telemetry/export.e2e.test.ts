import { afterEach, describe, expect, it } from 'vitest';
import { freePort } from '../../../foundation/ports/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import type { ServiceDefinition } from '../define.ts';
import { OtlpSink } from '../testing/otlp-sink.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

let sink: OtlpSink;
const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function start(
  definition: Omit<ServiceDefinition, 'name'>,
  env: Readonly<Record<string, string>> = {},
): Promise<ServiceUnderTest> {
  sink = await OtlpSink.start();
  cleanups.push(() => sink.stop());
  const subject = await startUnderTest(definition, {
    env: { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url, OTEL_TRACES_SAMPLER: 'always_off', ...env },
    // The default of half a second is not always enough on a busy machine.
    limits: { telemetryFlushMs: 10_000 },
  });
  cleanups.push(() => subject.stop());
  return subject;
}

const ask = async (subject: ServiceUnderTest, path: string, headers = {}): Promise<number> => {
  const answer = await fetch(subject.url(path), { headers });
  await answer.text();
  return answer.status;
};

describe('traces', () => {
  const http: ServiceDefinition['http'] = (app) => {
    app.get('/fine/:id', () => ({}));
    app.get('/slow', () => new Promise((resolve) => setTimeout(resolve, 550, {})));
    app.get('/broken', () => {
      throw new Error('broken');
    });
  };

  it('traces are kept for failed, slow and retried requests even when sampling is off', async () => {
    const subject = await start({ http });
    for (const path of ['/fine/1', '/broken', '/slow']) await ask(subject, path);
    await ask(subject, '/fine/2?token=secret', { 'x-holdfast-attempt': '2' });
    await subject.service.drain();
    expect(sink.spans.map(({ name }) => name)).toEqual(['GET /broken', 'GET /slow', 'GET /fine/:id']);
    const [broken, slow, repeated] = sink.spans;
    expect(broken).toMatchObject({ kind: 2, status: { code: 2 } });
    expect(broken?.parentSpanId).toBeUndefined();
    expect(broken?.attributes).toMatchObject({ 'http.response.status_code': 500, 'error.type': '500' });
    expect((slow?.endMs ?? 0) - (slow?.startMs ?? 0)).toBeGreaterThanOrEqual(500);
    expect(slow?.status).toBeUndefined();
    expect(repeated?.attributes).toMatchObject({ 'url.path': '/fine/2', 'holdfast.attempt': 2 });
    expect(JSON.stringify(sink.spans)).not.toContain('secret');
  });

  it('an attempt that never connects has a valid span id', async () => {
    const closed = `http://127.0.0.1:${await freePort()}`;
    const subject = await start({
      addresses: () => ({ gone: closed }),
      http: (app, { calls }) => void app.get('/call', () => calls.request('gone', { path: '/' })),
    });
    expect(await ask(subject, '/call')).toBe(503);
    await subject.service.drain();
    const ids = sink.spans.filter(({ name }) => name === 'GET gone').map(({ spanId }) => spanId);
    expect(ids).not.toEqual([]);
    for (const id of ids) expect(id).toMatch(/^(?!0+$)[0-9a-f]{16}$/);
  });

  it('traces follow the sampling decision of the caller', async () => {
    const subject = await start({ http }, { OTEL_TRACES_SAMPLER: 'parentbased_always_off' });
    const [traceId, spanId] = ['4bf92f3577b34da6a3ce929d0e0e4736', '00f067aa0ba902b7'];
    await ask(subject, '/fine/1', { traceparent: `00-${traceId}-${spanId}-01` });
    await ask(subject, '/fine/2', { traceparent: `00-${traceId}-${spanId}-00` });
    await subject.service.drain();
    expect(sink.spans).toHaveLength(1);
    expect(sink.spans[0]).toMatchObject({
      traceId,
      parentSpanId: spanId,
      attributes: { 'url.path': '/fine/1' },
    });
  });

  it('traces are all kept at low traffic by default', async () => {
    const subject = await start({ http }, { OTEL_TRACES_SAMPLER: '' });
    for (let number = 0; number < 5; number++) await ask(subject, '/fine/1');
    await subject.service.drain();
    expect(sink.spans).toHaveLength(5);
  });
});

it('exports log records with their resource attributes, and redacts secrets', async () => {
  const log = createLogger({ format: 'text', level: 'info', service: 'S', write: () => {} });
  sink = await OtlpSink.start();
  cleanups.push(() => sink.stop());
  const subject = await startUnderTest(
    {
      http(app, context) {
        app.get('/', () => {
          context.log.info('seen', { password: 'hidden', count: 3, nested: { a: 1 } });
          return {};
        });
      },
    },
    { env: { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url }, log },
  );
  cleanups.push(() => subject.stop());
  await ask(subject, '/');
  const seen = await sink.find(({ logs }) => logs.find(({ body }) => body.startsWith('seen')));
  expect(seen).toMatchObject({
    severityText: 'INFO',
    body: 'seen password=[redacted] count=3 nested="{\\"a\\":1}"',
    attributes: { service: 'S', count: 3, nested: '{"a":1}' },
    resource: { 'service.name': 'subject', 'service.instance.id': `subject-${subject.service.port}` },
  });
  expect(JSON.stringify(sink.logs)).not.toContain('hidden');
});

it('exports metrics with the configured headers and resource attributes', async () => {
  const subject = await start(
    { http: (app) => void app.get('/x', () => ({})) },
    {
      OTEL_EXPORTER_OTLP_HEADERS: 'api-key=a%20b',
      OTEL_METRIC_EXPORT_INTERVAL: '100',
      OTEL_RESOURCE_ATTRIBUTES: 'team=blue',
      OTEL_SERVICE_NAME: 'named',
    },
  );
  await ask(subject, '/x');
  const name = 'http.server.request.duration';
  const point = await sink.find(({ points }) => points.find((each) => each.name === name));
  expect(point).toMatchObject({ unit: 's', value: 1, attributes: { 'http.route': '/x' } });
  expect(point.resource).toMatchObject({ team: 'blue', 'service.name': 'named' });
  expect(sink.asked[0]).toMatchObject({ 'api-key': 'a b' });
});

it('serves and drains normally while the OTLP endpoint is down', async () => {
  const subject = await start(
    { http: (app) => void app.get('/x', () => ({})) },
    { OTEL_TRACES_SAMPLER: 'always_on' },
  );
  sink.stop();
  expect(await ask(subject, '/x')).toBe(200);
  const beganAtMs = performance.now();
  await subject.service.drain();
  expect(performance.now() - beganAtMs).toBeLessThan(5_000);
  expect(subject.logged.join('')).not.toMatch(/export|otlp|telemetry/i);
});
