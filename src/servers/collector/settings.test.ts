import { expect, it } from 'vitest';
import { collectorSettings } from './settings.ts';

it('defaults to 2 GB, three days of retention, and no forwarding', () => {
  const usual = {
    bytesMax: 2 * 1024 ** 3,
    ageMaxMs: 72 * 3_600_000,
    forward: undefined,
    shipping: [],
  };
  expect(collectorSettings({})).toEqual(usual);
  expect(collectorSettings({ TELEMETRY_HOURS: ' ', OTEL_FORWARD_ENDPOINT: '' })).toEqual(usual);
});

it('parses forwarding headers in the OpenTelemetry format', () => {
  const { forward } = collectorSettings({
    OTEL_FORWARD_ENDPOINT: 'https://telemetry.example/otlp',
    OTEL_FORWARD_HEADERS: 'authorization=Basic%20abc==, tenant = a',
  });
  expect(forward).toEqual({
    endpoint: 'https://telemetry.example/otlp',
    headers: { authorization: 'Basic abc==', tenant: 'a' },
  });
});

it('reports all invalid settings in one error', () => {
  const variables = {
    TELEMETRY_DISK_MB: '10',
    TELEMETRY_HOURS: 'a week',
    OTEL_FORWARD_ENDPOINT: 'localhost:4318',
    OTEL_FORWARD_HEADERS: 'secret',
  };
  expect(() => collectorSettings(variables)).toThrow(
    'TELEMETRY_DISK_MB must be a whole number from 256 to 10000000, not "10". ' +
      'TELEMETRY_HOURS must be a whole number from 1 to 8784, not "a week". ' +
      'OTEL_FORWARD_ENDPOINT must be an address such as http://collector:4318, not "localhost:4318". ' +
      'OTEL_FORWARD_HEADERS must be like api-key=secret,tenant=a.',
  );
});

it('rejects a password in the forwarding URL without echoing it', () => {
  const variables = { OTEL_FORWARD_ENDPOINT: 'https://ada:secret@telemetry.example' };
  expect(() => collectorSettings(variables)).toThrow(
    /^OTEL_FORWARD_ENDPOINT must have no user and password in it\. (?!.*secret)/,
  );
});
