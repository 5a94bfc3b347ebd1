import { freePort } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { getKeyValue, putKeyValue } from './testing/cluster.ts';
import { KvsInstanceProcess } from './testing/instance.ts';

it("refuses a replica whose STORE_NAME is not the service's name, and both say so", async () => {
  const ports = [await freePort(), await freePort()];
  const VIEW = ports.map((port) => `127.0.0.1:${port}`).join(',');
  const [production, staging] = [{}, { STORE_NAME: 'staging' }].map((name, index) => {
    const port = ports[index];
    return new KvsInstanceProcess(port, { SOCKET_ADDRESS: `127.0.0.1:${port}`, VIEW, ...name });
  });
  onTestFinished(() => Promise.all([production.kill(), staging.kill()]));
  await Promise.all([production.start(), staging.start()]);

  for (const replica of [production, staging]) {
    const line = await replica.line(/peer refused .*reason=unrelated/);
    for (const part of ['kvs', 'staging', 'give both one name']) expect(line).toContain(part);
  }
  expect((await putKeyValue(production, 'secret', 1)).status).toBe(201);
  expect((await getKeyValue(staging, 'secret')).status).toBe(404);
});
