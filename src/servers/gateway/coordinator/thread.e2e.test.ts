import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { nodeHost } from '../../../host/node/index.ts';
import { startService } from '../../../service/index.ts';
import { freePort } from '../../../service/testing/index.ts';
import { fixedSource } from '../config/index.ts';
import { gateway } from '../service.ts';
import { afterwards } from '../testing/stage.ts';

const routes = [{ path: '/go', transaction: fileURLToPath(new URL('./wire.ts', import.meta.url)) }];
const start = (env) =>
  startService(gateway(fixedSource({ routes })), {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', ...env },
  });

it('a gateway does not start with a module that exports no transaction route', async () => {
  await expect(start({ HOLDFAST_DATA: ':memory:' })).rejects.toThrow(/wire\.ts exports no route/);
});

it('a gateway starts while the database of its coordinator is down', async () => {
  const service = await start({ DATABASE_URL: `postgres://postgres@127.0.0.1:${await freePort()}/none` });
  afterwards(() => service.drain(100));
  expect((await fetch(`${service.address}/status`)).status).toBe(200);
  expect((await fetch(`${service.address}/go`, { method: 'POST' })).status).toBe(503);
});
