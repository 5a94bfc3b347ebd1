import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { Exporter, Meter, readTelemetryEnvironment } from '../../../foundation/telemetry/index.ts';
import { decodeOtlpRequest, decompressBody, otlpSignals } from './decode.ts';
import { encodeOtlpFailureResponse, encodeOtlpSuccessResponse } from './responses.ts';

/** Tests the services' exporter against the collector's decoder, which uses the generated OTLP schemas. */

const nowMs = Date.now();
const trace = { traceId: 'ab'.repeat(16), spanId: 'cd'.repeat(8) };
const attributes = { text: 'ü€', count: -3, share: 0.5, isLast: false };

async function exportAll(
  variables: Record<string, string>,
  respond = (response: ServerResponse): unknown => response.end(),
) {
  const received = new Map<string, { headers: IncomingHttpHeaders; body: Buffer }>();
  const server = createServer(async (request, response) => {
    received.set(request.url as string, { headers: request.headers, body: await buffer(request) });
    respond(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { exporting } = readTelemetryEnvironment({ OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, ...variables });
  const meter = new Meter();
  const info = { unit: 's', description: 'A test.' };
  meter.gauge({ ...info, name: 'gauge' }, ['a'], (tell) => tell(1.5, 'b'));
  meter
    .histogram({ ...info, name: 'histogram' }, [], [1, 2])
    .of()
    .record(1.5);
  const host = nodeHost({ faultsAllowed: false });
  const clock = {
    ...host.clock,
    nowMs: () => 1,
    wallMs: () => nowMs,
    setTimer: host.clock.setTimer.bind(host.clock),
  };
  const warnings: string[] = [];
  const exporter = new Exporter({
    host: { clock, random: host.random },
    settings: exporting as never,
    meter,
    resource: () => ({ 'service.name': 'shop' }),
    warn: (warning) => warnings.push(warning),
  });
  const times = { startMs: nowMs, endMs: nowMs + 1, parentSpanId: 'ef'.repeat(8) };
  exporter.addSpan?.(() => ({
    ...trace,
    ...times,
    name: 'GET /',
    kind: 'server',
    attributes,
    error: 'no',
  }));
  exporter.addLog?.({ wallMs: nowMs, level: 'warn', text: ' low', fields: attributes, bound: {}, trace });
  return { received, warnings, exporter };
}

it('sends the same records as gzipped protobuf as it does as JSON', async () => {
  const json = await exportAll({});
  const binary = await exportAll({
    OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf',
    OTEL_EXPORTER_OTLP_COMPRESSION: 'gzip',
  });
  await Promise.all([json.exporter.close(10_000), binary.exporter.close(10_000)]);
  for (const signal of otlpSignals) {
    const [expected, actual] = [json, binary].map(({ received }) => {
      const { headers, body } = received.get(`/v1/${signal}`) ?? expect.unreachable();
      const isJson = headers['content-type'] === 'application/json';
      const parcel = { signal, body, isJson, isGzipped: headers['content-encoding'] === 'gzip' };
      const { logs, spans, points } = decodeOtlpRequest(
        parcel,
        new Uint8Array(decompressBody(parcel)),
        nowMs,
      );
      return { type: headers['content-type'], records: [...logs, ...spans, ...points] };
    });
    expect(actual).toEqual({ type: 'application/x-protobuf', records: expected?.records });
    expect(actual?.records.length).toBeGreaterThan(0);
  }
  expect([...json.warnings, ...binary.warnings]).toEqual([]);
});

const partly = { stored: 0, refused: [['ancient', 2] as const], message: 'too old' };

it.each([
  [401, 'text/plain', 'bad key s3cr3t-key', 'responded 401: bad key ***'],
  [
    400,
    'application/x-protobuf',
    encodeOtlpFailureResponse('no tenant', false),
    'responded 400: no tenant',
  ],
  [
    200,
    'application/json',
    encodeOtlpSuccessResponse('metrics', true, partly),
    'rejected 2 records: too old',
  ],
  [
    200,
    'application/x-protobuf',
    encodeOtlpSuccessResponse('metrics', false, partly),
    'rejected 2 records: too old',
  ],
  [503, 'text/plain', '', 'responded 503'],
])('warns once about repeated responses of %i in %s', async (status, type, body, expected) => {
  const variables = {
    OTEL_EXPORTER_OTLP_METRICS_HEADERS: 'authorization=Bearer s3cr3t-key',
    OTEL_METRIC_EXPORT_INTERVAL: '100',
    OTEL_LOGS_EXPORTER: 'none',
    OTEL_TRACES_EXPORTER: 'none',
  };
  let count = 0;
  const { exporter, warnings } = await exportAll(variables, (response) => {
    count += 1;
    response.writeHead(status, { 'content-type': type }).end(body);
  });
  await expect.poll(() => count).toBeGreaterThan(3);
  await exporter.close(10_000);
  expect(warnings).toEqual([expect.stringContaining(`/v1/metrics failed: the backend ${expected}`)]);
});
