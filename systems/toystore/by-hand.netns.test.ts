import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ServiceProcess } from 'holdfast/service/testing';
import { Network } from 'holdfast/service/testing/netns';
import { expect, it, onTestFinished } from 'vitest';

// The ports are fixed, so the services run in a network of their own.
it.each([
  [
    'the toy store sells a toy',
    [['toystore/catalog'], ...['1', '2', '3'].map((id) => ['toystore/order', { ORDER_ID: id }])],
    { front: 'toystore/front-end', port: 8100, method: 'POST', path: '/orders/Tux/1' },
  ],
  [
    'echo B reaches A',
    [['echo/service-a']],
    { front: 'echo/service-b', port: 8081, method: 'GET', path: '/call-echo?msg=hello' },
  ],
])('%s if each service is started by hand, without a registry', async (_, others, request) => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-by-hand-'));
  const network = await Network.create({ folder, machines: 1, port: request.port });
  const [machine] = network.machines;

  const services = [[request.front], ...others].map(([name, env], index) => {
    const unset = { HOLDFAST_REGISTRY: '', PORT: '', HOST: '' };
    const own = { DATA_DIR: join(folder, `${index}`), ...env };
    return new ServiceProcess(`systems/${name}/main.ts`, { machine, env: { ...unset, ...own } }).spawn();
  });
  onTestFinished(async () => {
    await Promise.all(services.map((service) => service.kill()));
    await network.close();
    rmSync(folder, { recursive: true });
  });
  await Promise.all(services.map((service) => service.line(/listening/)));

  const url = `http://127.0.0.1:${request.port}${request.path}`;
  const script = `console.log(String((await fetch('${url}', { method: '${request.method}' })).status))`;
  const [program, ...args] = [...machine.prefix, process.execPath, '--input-type=module', '-e', script];
  await expect.poll(async () => (await promisify(execFile)(program, args)).stdout).toBe('200\n');
});
