import { expect, it } from 'vitest';
import type { ProcessSpec } from './topology.ts';
import { environmentOf, type LaunchSettings } from './variables.ts';

const ours = 'http://127.0.0.1:4318';
const theirs = 'https://telemetry.example';

it.each<[string, ProcessSpec['role'], Partial<LaunchSettings>, Record<string, string>, string | undefined]>(
  [
    ['goes to the collector', 'service', {}, {}, ours],
    ['of the registry goes to the collector', 'registry', {}, {}, ours],
    ['goes where the environment says', 'service', { environment: { endpoint: theirs } }, {}, theirs],
    ['goes where the topology says', 'service', {}, { endpoint: theirs }, theirs],
    ['is not exported without a collector', 'service', { collector: undefined }, {}, undefined],
    ['of the collector is not exported', 'collector', { environment: { endpoint: theirs } }, {}, undefined],
  ],
)('telemetry %s', (_, role, changes, env, expected) => {
  const named = (given: NodeJS.ProcessEnv): Record<string, string> =>
    given.endpoint === undefined ? {} : { OTEL_EXPORTER_OTLP_ENDPOINT: given.endpoint };
  const main = new URL('file:///main.ts');
  const spec = { role, service: 'a', instance: 'a-1', main, port: 1, env: named(env), args: [] };
  const variables = environmentOf(spec, {
    host: '127.0.0.1',
    registries: [],
    collector: ours,
    console: () => ({ controlPort: 1, controlKey: 'key', token: 'token' }),
    clusterKey: 'key',
    faults: false,
    broken: undefined,
    dataFolder: '/data',
    gateway: { routes: [] },
    workingFolder: '/',
    ...changes,
    environment: named(changes.environment ?? {}),
  });
  expect(variables.OTEL_EXPORTER_OTLP_ENDPOINT).toBe(expected);
});

it.each([
  ['service', 'redis://application'],
  ['registry', undefined],
])('a %s inherits the REDIS_URL %s', (role, expected) => {
  const settings = { registries: [], clusterKey: 'key', dataFolder: '/data' };
  const environment = { REDIS_URL: 'redis://application' };
  const spec = { role, service: 'a', instance: 'a-1', env: {} };
  expect(environmentOf(spec, { ...settings, environment }).REDIS_URL).toBe(expected);
});
