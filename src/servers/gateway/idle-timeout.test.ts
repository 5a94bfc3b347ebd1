import { expect, it, onTestFinished } from 'vitest';
import { startService } from '../../application/service/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { fixedConfigSource } from './config/source.ts';
import { gatewayService } from './service.ts';
import { connectRawClient } from './testing/stage.ts';

/** Resolves to a connection that has had one response. The gateway counts a check as a second. */
async function idleConnection(variables) {
  const definition = gatewayService(fixedConfigSource({ routes: [] }, variables), { checkEveryMs: 2 });
  const gateway = await startService(definition, {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
  });
  onTestFinished(() => gateway.drain(100));
  const connection = await connectRawClient(gateway);
  await connection.send('GET', '/nothing').answer();
  return connection;
}

it('keeps an idle connection for GATEWAY_IDLE_TIMEOUT_MS, beyond the default', async () => {
  const kept = await idleConnection({ GATEWAY_IDLE_TIMEOUT_MS: '86400000' });
  await (await idleConnection({})).ended();

  expect((await kept.send('GET', '/nothing').answer()).status).toBe(404);
});

it.each(['620', '65s', '-1', '86400001'])('refuses GATEWAY_IDLE_TIMEOUT_MS=%s', (text) => {
  expect(() => fixedConfigSource({ routes: [] }, { GATEWAY_IDLE_TIMEOUT_MS: text })).toThrow(
    `must be a whole number of milliseconds from 1000 to 86400000, not "${text}".`,
  );
});
