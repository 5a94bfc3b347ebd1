import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import type { GatewayRules } from './rules.ts';
import { openGatewayConfigSource } from './source.ts';

it('reads and validates the config in HOLDFAST_ROUTES', async () => {
  const { rules } = await openGatewayConfigSource({
    HOLDFAST_ROUTES: '[{"prefix":"/a","service":"a"}]',
    TIMEOUT_MS: '50',
  });
  expect(rules.routes).toMatchObject([{ name: '/a/*', service: 'a', attemptTimeoutMs: 50 }]);
  expect((await openGatewayConfigSource({})).rules.routes).toEqual([]);
  await expect(openGatewayConfigSource({ HOLDFAST_ROUTES: '[null]' })).rejects.toThrow(
    'HOLDFAST_ROUTES:1:2 [0]: must be a route { prefix, service }, not null',
  );
});

it('prefers the config file to HOLDFAST_ROUTES, and applies the environment on reload', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-gateway-'));
  const file = join(folder, 'gateway.json');
  const changes: GatewayRules[] = [];
  try {
    writeFileSync(file, '{"routes":[]}');
    const variables = { HOLDFAST_GATEWAY_CONFIG: file, HOLDFAST_ROUTES: '?', TIMEOUT_MS: '50' };
    const opened = await openGatewayConfigSource(variables);
    const { clock } = nodeHost({ faultsAllowed: false });
    opened.watch({ clock, changed: (rules) => changes.push(rules), refused: expect.unreachable });
    expect(opened.rules.routes).toEqual([]);
    writeFileSync(file, '{"routes":[{"prefix":"/a","service":"a"}]}');
    await expect.poll(() => changes.length).toBe(1);
    expect(changes[0]?.routes).toMatchObject([{ service: 'a', attemptTimeoutMs: 50 }]);
    opened.close();
  } finally {
    rmSync(folder, { recursive: true });
  }
});
