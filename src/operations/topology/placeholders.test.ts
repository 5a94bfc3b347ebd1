import path from 'node:path';
import { expect, it } from 'vitest';
import { fillPlaceholders } from './placeholders.ts';
import { resolveTopology } from './resolve.ts';

const main = new URL('file:///main.ts');

function environmentsOf(env: Readonly<Record<string, string>>): unknown[] {
  const { processes } = resolveTopology({
    systems: [
      {
        name: 'shop',
        services: {
          stock: { main, ports: [9000, 9002, 9004], instances: 2, env },
          other: { main, port: 9100, env: { OWN: '{address}' } },
        },
      },
    ],
    registry: false,
    gateway: false,
    collector: false,
    console: false,
  });
  return fillPlaceholders(processes, { host: '127.0.0.1', dataFolder: '/d' }).map((spec) => spec.env);
}

it('fills {address} and {addresses} for each instance', () => {
  expect(environmentsOf({ SELF: '{address}', ALL: '{addresses}' })).toEqual([
    { SELF: '127.0.0.1:9000', ALL: '127.0.0.1:9000,127.0.0.1:9002' },
    { SELF: '127.0.0.1:9002', ALL: '127.0.0.1:9000,127.0.0.1:9002' },
    { OWN: '127.0.0.1:9100' },
  ]);
});

it('replaces placeholders anywhere in a value, and keeps other braces', () => {
  const [first] = environmentsOf({ A: 'http://{address}/{address}', B: '{"x":{}} {addres} {{address}}' });
  expect(first).toEqual({
    A: 'http://127.0.0.1:9000/127.0.0.1:9000',
    B: '{"x":{}} {addres} {127.0.0.1:9000}',
  });
});

it('fills {gateway}, which is empty without a gateway, and {data}', () => {
  const env = { GATEWAYS: '{gateway}', FILE: '{data}/a.sqlite' };
  const system = { name: 'shop', services: { stock: { main, port: 9000, instances: 2, env } } };
  const filled = (gateway: { port: number } | false) =>
    fillPlaceholders(resolveTopology({ systems: [system], gateway }).processes, {
      host: '127.0.0.1',
      dataFolder: '/d',
    }).flatMap((spec) => (spec.service === 'stock' ? [spec.env] : []));
  const FILE = path.join('/d', 'data', 'stock', 'a.sqlite');
  expect(filled({ port: 8001 })).toEqual(Array(2).fill({ GATEWAYS: '127.0.0.1:8001', FILE }));
  expect(filled(false)).toEqual(Array(2).fill({ GATEWAYS: '', FILE }));
});
