import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort, ServiceProcess } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';

const watchMs = 2_500;

async function threeReplicas() {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-readiness-'));
  const ports = [await freePort(), await freePort(), await freePort()];
  const env = {
    DATA_DIR: folder,
    ORDER_ADDRESSES: ports.map((port) => `127.0.0.1:${port}`).join(),
    CATALOG_PORT: String(await freePort()),
  };
  const replicas = ports.map((port) => new ServiceProcess('systems/toystore/order/main.ts', { port, env }));
  onTestFinished(async () => {
    await Promise.all(replicas.map((replica) => replica.kill()));
    rmSync(folder, { recursive: true });
  });

  const wipe = (id) => rmSync(path.join(folder, `order-${id}`), { recursive: true });
  return { replicas, wipe };
}

const readiness = async (replica) => (await replica.ask('GET', '/ready')).status;

const untilReady = (replica) => expect.poll(() => readiness(replica)).toBe(200);

async function expectToStayUnready(replica, problem) {
  for (const endMs = Date.now() + watchMs; Date.now() < endMs; await sleep(50)) {
    expect(await readiness(replica)).toBe(503);
  }
  expect((await replica.ask('GET', '/ready')).body.problem).toContain(problem);
  expect((await replica.ask('GET', '/health')).status).toBe(200);
}

it('an empty replica is not ready until all members have started', async () => {
  const { replicas } = await threeReplicas();
  const [first, second, third] = replicas;

  await Promise.all([first.start(), second.start()]);
  await expectToStayUnready(first, third.address);

  await third.start();
  for (const replica of replicas) await untilReady(replica);
});

it('a wiped replica waits for its copy', async () => {
  const { replicas, wipe } = await threeReplicas();
  const [first, second, third] = replicas;
  await Promise.all(replicas.map((replica) => replica.start()));
  for (const replica of replicas) {
    await expect
      .poll(async () => (await replica.ask('GET', '/_holdfast/replica')).body.logId)
      .toBeDefined();
  }

  await Promise.all([first.kill(), second.kill()]);
  wipe(1);
  await first.start();
  await expect.poll(async () => (await first.ask('GET', '/ready')).body.problem).toContain('lost data');
  await expectToStayUnready(first, second.address);
  expect(await readiness(third)).toBe(200);

  await second.start();
  await untilReady(first);
});
