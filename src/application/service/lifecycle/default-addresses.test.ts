import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { fixedDiscovery } from '../../../network/calls/index.ts';
import { defineService, startService } from '../index.ts';
import { freePort } from '../testing/index.ts';
import { discoveryOf } from './discovery.ts';

async function viewOfStock(env, discovery = undefined) {
  const views = [];
  const definition = defineService({
    name: 'shop',
    upstreams: ['stock'],
    defaultAddresses: { stock: ['http://127.0.0.1:7001'] },
    http: (_, context) => void context.discovery.watch('stock', (view) => views.push(view)),
  });
  const service = await startService(definition, {
    host: nodeHost({ faultsAllowed: false }),
    env: { PORT: '0', LOG_LEVEL: 'silent', ...env },
    discovery,
  });
  onTestFinished(() => service.drain());

  await expect.poll(() => views.at(-1)?.status).toMatch(/known|unreachable/);
  return views.at(-1);
}

describe('default addresses', () => {
  it('apply without a registry', async () => {
    expect(await viewOfStock({ HOLDFAST_REGISTRY: 'none' })).toMatchObject({ instances: [{ port: 7001 }] });
  });

  it('do not apply while a configured registry is down', async () => {
    const env = { HOLDFAST_REGISTRY: `http://127.0.0.1:${await freePort()}` };
    expect(await viewOfStock(env)).toMatchObject({ status: 'unreachable' });
  });

  it('do not apply to services that share a process', async () => {
    const view = await viewOfStock({ HOLDFAST_REGISTRY: 'none' }, fixedDiscovery({}));
    expect(view).toMatchObject({ status: 'unreachable' });
  });

  it('give way to a registry that appears', () => {
    const views = [];
    const registry = {
      watch(_, listener) {
        listener({ status: 'unreachable', why: 'Refused.' });
        listener({ status: 'known', instances: [{ port: 7002 }] });
      },
    };
    const discovery = discoveryOf({}, { stock: ['http://127.0.0.1:7001'] }, () => registry);
    discovery.watch('stock', (view) => views.push(view.instances[0].port));
    expect(views).toEqual([7001, 7002]);
  });
});
