import { expect, it } from 'vitest';
import { resolveTopology } from '../../operations/topology/index.ts';
import { deployedProcessEnvVariables } from './environment.ts';

function environmentOf(options: object, given: NodeJS.ProcessEnv, config = {}) {
  const topology = resolveTopology({
    ...config,
    services: { orders: { module: './orders.ts', ...options } },
  });
  const spec = topology.processes.find(({ role }) => role === 'service');
  return deployedProcessEnvVariables(spec, topology, given, false);
}

it('fills placeholders from the deployment, whose variables override the config', () => {
  const env = { SELF: '{address}', URL: '{postgres}', CACHE: '{redis}', A: 'config', B: 'config' };
  const given = { HOLDFAST_ADVERTISE_HOST: 'fd00::7', HOLDFAST_POSTGRES: 'postgres://db/a', A: 'given' };
  const found = environmentOf({ env, deploy: { env: { B: 'deploy' } } }, given);
  expect(found).toMatchObject({ SELF: '[fd00::7]:8080', URL: 'postgres://db/a', A: 'given', B: 'deploy' });
  expect(found).not.toHaveProperty('CACHE');
});

it("sends the cluster key to the deployment's collector, and to no other backend", () => {
  const given = { CLUSTER_KEY: 'a,b', HOLDFAST_COLLECTOR: 'http://collector:4318' };
  const found = environmentOf({}, { ...given, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'https://other.test' });
  expect(found.OTEL_EXPORTER_OTLP_LOGS_HEADERS).toBe('x-holdfast-key=a%2Cb');
  expect(found).not.toHaveProperty('OTEL_EXPORTER_OTLP_TRACES_HEADERS');
  const elsewhere = environmentOf({}, { ...given, OTEL_EXPORTER_OTLP_ENDPOINT: 'https://other.test' });
  expect(Object.keys(elsewhere).filter((name) => name.endsWith('HEADERS'))).toEqual([]);
});

it('refuses an open port without a key, and a replica without its peers', () => {
  expect(() => environmentOf({}, { HOST: '0.0.0.0' })).toThrow('orders needs CLUSTER_KEY');
  expect(() => environmentOf({ env: { VIEW: '{addresses}' } }, {})).toThrow('set HOLDFAST_PEERS or VIEW');
});

it('refuses to let the key travel unencrypted in production, unless the network is trusted', () => {
  const production = (given: object, config = {}) =>
    environmentOf({}, { CLUSTER_KEY: 'k', ...given }, { production: true, ...config });
  const open = { HOST: '0.0.0.0' };
  expect(() => production(open)).toThrow('travels unencrypted from other machines');
  for (const variable of ['HOLDFAST_REGISTRY', 'HOLDFAST_COLLECTOR']) {
    expect(() => production({ [variable]: 'http://other:80' })).toThrow('unencrypted to http://other');
  }
  expect(production({})).not.toHaveProperty('HOLDFAST_TRUSTED_NETWORK');
  expect(production(open, { production: false })).toMatchObject(open);
  expect(production({ ...open, HOLDFAST_TRUSTED_NETWORK: 'true' })).toMatchObject(open);
  expect(production(open, { trustedNetwork: true }).HOLDFAST_TRUSTED_NETWORK).toBe('true');
});
