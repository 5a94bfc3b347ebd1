import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../application/service/testing/index.ts';
import { TestFolder } from '../testing/harness.ts';

const patiently = { interval: 200 };

function project(orders: string, rest = ''): TestFolder {
  const folder = new TestFolder(
    `export default { services: { orders: { module: './orders.ts', ${orders} }, ${rest} } };`,
  );
  folder.write('orders.ts', "export default { name: 'orders', database: { migrations: [] } };");
  onTestFinished(() => folder.close());
  return folder;
}

it('render refuses a shared SQLite database, and never replaces a file written by hand', async () => {
  const shared = project('instances: 2');
  const refused = await shared.run('render', 'kubernetes');
  expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('would share a SQLite database') });
  expect(existsSync(join(shared.path, 'kubernetes'))).toBe(false);

  const single = project("env: { DATABASE_URL: '{postgres}' }");
  const own = single.write('compose.yaml', 'services: {}\n');
  expect((await single.run('render', 'compose')).err).toContain('was not written by holdfast');
  expect(readFileSync(own, 'utf8')).toBe('services: {}\n');
  const rendered = await single.run('render', 'kubernetes', '--name', 'shop');
  expect(rendered.out).toContain('with: cluster-key, postgres-orders, redis-registry.');
  expect(existsSync(join(single.path, 'Dockerfile'))).toBe(true);
});

it('run starts single processes; ps, logs and a read-only console work without up', async () => {
  const server = 'require("http").createServer((_, r) => r.end()).listen(process.env.PORT, "127.0.0.1")';
  const folder = project('', `legacy: { command: ${JSON.stringify(`node -e '${server}'`)} }`);
  folder.write('key', 'a-key-from-a-file\n');
  const ports: Record<string, string> = {};
  for (const name of ['registry', 'collector', 'orders-1', 'legacy-1', 'console'])
    ports[name] = String(await freePort());
  const env = {
    HOLDFAST_SECRETS: folder.path,
    CLUSTER_KEY: '{secret:key}',
    HOLDFAST_REGISTRY: `http://127.0.0.1:${ports.registry}`,
    HOLDFAST_COLLECTOR: `http://127.0.0.1:${ports.collector}`,
  };
  const [, , orders, legacy] = Object.entries(ports).map(([name, PORT]) =>
    folder.start(['run', name], { ...env, PORT, DATA_DIR: join(folder.path, name) }),
  );
  const output = async (...args: string[]) => {
    const cli = folder.start(args, { ...env, PORT: ports.console });
    await cli.exit;
    return cli.out + cli.err;
  };
  await orders.sees(/registered/);
  await expect
    .poll(() => output('ps'), patiently)
    .toMatch(
      /legacy-1 +127\.0\.0\.1 +\d+ +ready.*\n.*orders-1 +127\.0\.0\.1 +\d+ +ready.*\n.*collector.*ready/,
    );
  // An instance takes a second to export its first telemetry, and `logs` rejects a name that the collector
  // has not seen yet.
  await expect.poll(() => output('logs', 'orders'), patiently).toMatch(/orders-1.*INFO listening/);
  const following = folder.start(['logs', 'orders', '-f'], env);
  await following.sees(/orders-1.*INFO listening/);

  const { origin, search } = new URL(await output('console'));
  const past = async () => (await fetch(`${origin}/api/past${search}`)).text();
  await expect.poll(past, patiently).toContain('orders-1');
  const body = JSON.stringify({ action: 'kill', names: ['orders'] });
  const acted = await fetch(`${origin}/api/act${search}`, { method: 'POST', headers: { origin }, body });
  expect([acted.status, await acted.text()]).toEqual([403, expect.stringContaining('read-only')]);

  for (const { child } of [orders, legacy]) child.kill('SIGTERM');
  expect(await Promise.all([orders.exit, legacy.exit])).toMatchObject([{ code: 0 }, { code: 0 }]);
  await following.sees(/orders-1.*INFO draining/);
  expect(await output('ps')).not.toMatch(/orders|legacy/);
});
