import { expect, it, onTestFinished } from 'vitest';
import { controlServerPaths } from '../../../operations/control/index.ts';
import { startControlServer } from './control-server.ts';

async function start() {
  const { server, port } = await startControlServer('key', { list: () => ({}) });
  onTestFinished(() => server.close().closeAllConnections());

  async function statusOf(method, path, headers) {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, headers });
    await response.text();
    return response.status;
  }
  return { server, statusOf };
}

it('listens on loopback only', async () => {
  const { server } = await start();

  expect(server.address().address).toBe('127.0.0.1');
});

it('requires the cluster key on every path', async () => {
  const { statusOf } = await start();

  for (const path of Object.values(controlServerPaths)) {
    for (const method of ['GET', 'POST']) expect(await statusOf(method, path), path).toBe(401);
  }

  const statusWith = (key) => statusOf('GET', controlServerPaths.processes, { 'x-holdfast-key': key });
  expect([await statusWith('kez'), await statusWith('key')]).toEqual([401, 200]);
});
