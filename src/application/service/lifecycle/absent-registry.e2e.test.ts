import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { parseEnvironment } from '../settings/environment.ts';
import { freePort, ServiceProcess } from '../testing/index.ts';
import { RegistryConnection } from './registration.ts';

/** Registers and watches at `url`, which stands in for the default address. Returns the log so far. */
async function connect(url, variables = {}) {
  const lines = [];
  const connection = new RegistryConnection({
    host: nodeHost({ faultsAllowed: false }),
    env: { ...parseEnvironment(variables), registries: [url] },
    log: createLogger({ format: 'text', level: 'debug', write: (line) => lines.push(line) }),
    addresses: {},
    onListed() {},
  });
  onTestFinished(() => connection.close());

  await connection.open({ isNeededNow: true });
  connection.announce('shop', 'shop-1', 7000, 'ready');
  connection.discovery.watch('stock', () => {});
  return () => lines.join('\n');
}

it('gives no warning about a registry that nobody configured', async () => {
  const log = await connect(`http://127.0.0.1:${await freePort()}`);

  await expect.poll(log).toContain('will register once a registry listens');
  await expect.poll(log).toContain('watch-lost');
  expect(log()).not.toContain('WARN');
});

it('warns if a configured registry is absent', async () => {
  const url = `http://127.0.0.1:${await freePort()}`;
  await expect.poll(await connect(url, { HOLDFAST_REGISTRY: url })).toMatch(/WARN.*Not registered/);
});

it('warns if a registry at the default address goes away', async () => {
  const registry = await new ServiceProcess('src/servers/registry/main.ts').start();
  onTestFinished(() => registry.kill());
  const log = await connect(registry.url);
  await expect.poll(log).toContain('watch-opened');

  await registry.kill();
  await expect.poll(log).toMatch(/WARN.*The registry says nothing of stock/);
});
