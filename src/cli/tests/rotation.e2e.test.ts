import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../application/service/testing/index.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

function folderWith(config?: string) {
  const folder = new TestFolder(config);
  onTestFinished(() => folder.close());
  return { folder, read: (file: string) => readFileSync(join(folder.path, file), 'utf8') };
}

it('holdfast secrets gives each folder only its own secrets, and keeps them at the next start', async () => {
  const { folder, read } = folderWith();
  for (const name of ['a', 'b']) mkdirSync(join(folder.path, name));
  const share = async (HOLDFAST_SHARES) =>
    (await folder.start(['secrets'], { DATA_DIR: folder.path, HOLDFAST_SHARES }).exit).code;
  folder.write('cluster-key', 'from-an-earlier-release');
  expect(await share('a cluster-key\na password\na identity:a\nb cluster-key\n')).toBe(0);
  const before = ['a/password', 'a/tls.crt'].map(read);
  expect(readdirSync(join(folder.path, 'b'))).toEqual(['cluster-key']);
  expect(read('b/cluster-key')).toBe('from-an-earlier-release');
  expect(await share('a identity:a\nb password\n')).toBe(0);
  expect(['b/password', 'a/tls.crt'].map(read)).toEqual(before);
  expect(readdirSync(join(folder.path, 'a'))).toEqual(['ca.crt', 'tls.crt', 'tls.key']);
  folder.write('restoring', '');
  expect(await share('a password')).toBe(1);
});

it('replacing the key in CLUSTER_KEY_FILE fails no request, and retires the old key', async () => {
  const config = systemConfigText('toystore', 'collector: { port: 0 }, console: { port: 0 },');
  const { folder } = folderWith(config);
  folder.write('keys', 'old\n');
  folder.write('.env', 'CLUSTER_KEY_FILE=keys');
  const up = await folder.up();
  const ports = Object.fromEntries((await folder.rows()).map(({ instance, port }) => [instance, port]));
  const at = (instance, path, init) => fetch(`http://127.0.0.1:${ports[instance]}${path}`, init);
  const order = async () => {
    const body = JSON.stringify({ name: 'Tux', quantity: 1 });
    return (await at('gateway', '/toystore/orders', { method: 'POST', body })).status;
  };
  await expect.poll(order).toBe(200);
  const statuses = new Set();
  for (const keys of ['old\r\nnew\r\n', 'new\nold', 'no key', '# after old\nnew']) {
    folder.write('keys', keys);
    for (let count = 0; count < 10; count++) statuses.add(await setTimeout(200).then(order));
  }
  expect([...statuses]).toEqual([200]);
  for (const instance of Object.keys(ports)) {
    const statusWith = async (key) =>
      (await at(instance, '/metrics', { headers: { 'x-holdfast-key': key } })).status;
    expect([instance, await statusWith('old'), await statusWith('new')]).toEqual([instance, 401, 200]);
  }
  expect(up.out).toContain('The previous cluster keys stay in use');
  expect(up.out).toMatch(/gateway .*keys reloaded.*sends a new key, and accepts 2/);
  expect(await folder.run('calls', 'explain', 'toystore')).toMatchObject({ code: 0, err: '' });
  expect((await fetch((await folder.run('console')).out.trim())).status).toBe(200);
  // A restarted process has to open new connections to other services, and authenticate them with the new
  // key.
  expect((await folder.run('restart', 'toystore-catalog')).code).toBe(0);
  await expect.poll(order).toBe(200);
  expect(up.out).not.toMatch(/different cluster keys|responded (with status )?401/);
});

it('two instances in the middle of a rollout accept each other, with either key first', async () => {
  const { folder } = folderWith(systemConfigText('kvs'));
  const ports = [await freePort(), await freePort()];
  const HOLDFAST_PEERS = ports.map((port) => `127.0.0.1:${port}`).join();
  const keys = ['old', 'new'].map((word) => word.repeat(8));
  for (const [index, port] of ports.entries()) {
    const [CLUSTER_KEY, CLUSTER_KEY_SECONDARY] = index === 0 ? keys : keys.toReversed();
    const place = { PORT: String(port), HOLDFAST_PEERS, DATA_DIR: join(folder.path, String(index)) };
    const env = { ...place, CLUSTER_KEY, CLUSTER_KEY_SECONDARY, HOLDFAST_REGISTRY: 'none' };
    await folder.start(['run', 'kvs'], env).sees(/listening/);
  }
  const put = async () => {
    const body = JSON.stringify({ value: 1, copies: 2 });
    return (await fetch(`http://127.0.0.1:${ports[0]}/kvs/a`, { method: 'PUT', body })).ok;
  };
  await expect.poll(put).toBe(true);
  const get = async () => (await fetch(`http://127.0.0.1:${ports[1]}/kvs/a`)).json();
  await expect.poll(get).toMatchObject({ value: 1 });
});
