import { expect, it } from 'vitest';
import { readTelemetryEnvironment } from './environment.ts';

const otlp = (options: Record<string, string>) =>
  Object.fromEntries(Object.entries(options).map(([name, value]) => [`OTEL_EXPORTER_OTLP_${name}`, value]));

it("uses a signal's own variables in place of the general ones", () => {
  const { exporting, problems } = readTelemetryEnvironment(
    otlp({
      ENDPOINT: 'https://all.example/otlp/?tenant=a',
      HEADERS: 'Api-Key=general',
      PROTOCOL: 'http/protobuf',
      TIMEOUT: '250',
      TRACES_ENDPOINT: 'https://traces.example/in',
      TRACES_HEADERS: 'Authorization=Basic%20YQ==',
      LOGS_PROTOCOL: 'HTTP/JSON',
      LOGS_COMPRESSION: 'gzip',
      METRICS_ENDPOINT: '',
    }),
  );
  expect(problems).toEqual([]);
  expect(exporting?.targets).toMatchObject({
    traces: { url: 'https://traces.example/in', protocol: 'http/protobuf', timeoutMs: 250 },
    metrics: { url: 'https://all.example/otlp/v1/metrics?tenant=a', headers: { 'api-key': 'general' } },
    logs: { protocol: 'http/json', compression: 'gzip' },
  });
  expect(exporting?.targets?.traces?.headers).toEqual({ authorization: 'Basic YQ==' });
});

it('exports only the signals that have an endpoint or name the exporter', () => {
  expect(readTelemetryEnvironment({}).exporting).toBeUndefined();
  const variables = { ...otlp({ LOGS_ENDPOINT: 'http://logs.example' }), OTEL_TRACES_EXPORTER: 'otlp' };
  const { exporting } = readTelemetryEnvironment(variables);
  expect(exporting).toMatchObject({ logs: true, traces: true, metrics: false });
  expect(exporting?.targets?.traces?.url).toBe('http://localhost:4318/v1/traces');
});

it.each([
  ['OTEL_EXPORTER_OTLP_PROTOCOL', 'grpc'],
  ['OTEL_EXPORTER_OTLP_LOGS_COMPRESSION', 'zstd'],
  ['OTEL_EXPORTER_OTLP_TIMEOUT', '10s'],
  ['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT', 'secret.example:4318'],
  ['OTEL_EXPORTER_OTLP_METRICS_HEADERS', 'key=secret%0A'],
  ['OTEL_EXPORTER_OTLP_HEADERS', 'Authorization: secret'],
  ['OTEL_EXPORTER_OTLP_CERTIFICATE', '/nowhere/ca.pem'],
  ['OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE', 'delta'],
  ['OTEL_TRACES_EXPORTER', 'otlp,zipkin'],
  ['OTEL_PROPAGATORS', 'b3'],
  ['OTEL_BSP_MAX_QUEUE_SIZE', '10'],
])('warns once about %s=%s', (name, value) => {
  const { problems } = readTelemetryEnvironment({
    ...otlp({ ENDPOINT: 'http://a.example' }),
    [name]: value,
  });
  expect(problems).toEqual([expect.stringContaining(name)]);
  expect(problems[0]).not.toContain('secret');
});
