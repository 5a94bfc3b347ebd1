import { expect, it } from 'vitest';
import { parseEnvironment } from '../settings/environment.ts';
import { refuseShortKey } from './exposure.ts';

const long = 'k'.repeat(16);

it.each([
  { HOST: '0.0.0.0', CLUSTER_KEY: 'k'.repeat(15) },
  { HOST: '::', CLUSTER_KEY: long.toUpperCase(), CLUSTER_KEY_SECONDARY: 'old' },
])('refuses the short key of %j', (variables) => {
  expect(() => refuseShortKey(parseEnvironment(variables))).toThrow('fewer than 16 characters');
});

it.each([
  { HOST: '127.0.0.1', CLUSTER_KEY: 'secret' },
  { HOST: '0.0.0.0', CLUSTER_KEY: 'secret', HOLDFAST_LAB: 'container' },
  { HOST: '0.0.0.0', CLUSTER_KEY: long },
])('accepts the key of %j', (variables) => {
  expect(() => refuseShortKey(parseEnvironment(variables))).not.toThrow();
});
