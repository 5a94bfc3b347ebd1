import path from 'node:path';
import { freePort, until } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { mayMount, SmallDisk } from '../../../src/application/service/testing/index.ts';
import {
  deleteKey,
  getKeyValue,
  KvsTestCluster,
  putKeyValue,
  responseCausalMetadataOf,
} from '../testing/cluster.ts';
import { KvsInstanceProcess } from '../testing/instance.ts';
import { limits } from './testing/limits.ts';

let stop: () => Promise<unknown> = async () => {};

afterEach(() => stop());

/** Two segments of a journal fit, the third does not. */
const smallMib = 40;
const largeMib = 120;
const value = 'x'.repeat(256 * 1024);

// Mounting a small disk needs root. Without it, only the injected fault below is tested.
if (mayMount) {
  it('a real full disk refuses writes, serves reads and recovers', refusesAndHeals, 240_000);
}

it('an injected full disk refuses writes and recovers', async () => {
  const cluster = await KvsTestCluster.start(2);
  stop = () => cluster.stop();
  const [full, other] = [cluster.at(0), cluster.at(1)];
  await full.inject({ kind: 'disk', full: true });
  const written = await filled(full);
  expect((await putKeyValue(full, 'refused', 1)).status).toBe(507);
  await full.heal();
  await until(async () => (await putKeyValue(full, 'later', 1)).status < 300, 'writes are taken again');
  for (const key of written) {
    await until(async () => (await getKeyValue(other, key)).status === 200, `${key} is replicated`);
  }
}, 240_000);

/** Writes until a write fails for lack of space, and returns the keys that were acknowledged. */
async function filled(replica: KvsInstanceProcess): Promise<readonly string[]> {
  const written: string[] = [];
  for (;;) {
    const key = `k${written.length}`;
    const told = await putKeyValue(replica, key, `${written.length} ${value}`);
    if (told.status !== 201) {
      // 504 means that the write is pending and may still complete once space is freed.
      expect([504, 507]).toContain(told.status);
      return written;
    }
    written.push(key);
    expect(written.length * value.length).toBeLessThan(smallMib * 1024 * 1024);
  }
}

async function twoReplicas(folder: string): Promise<[KvsInstanceProcess, KvsInstanceProcess]> {
  const ports = [await freePort(), await freePort()] as const;
  const view = ports.map((port) => `127.0.0.1:${port}`).join(',');
  const [full, other] = [folder, ':memory:'].map((data, index) => {
    const port = ports[index] as number;
    return new KvsInstanceProcess(port, {
      SOCKET_ADDRESS: `127.0.0.1:${port}`,
      VIEW: view,
      DATA_DIR: data,
    });
  }) as [KvsInstanceProcess, KvsInstanceProcess];
  await Promise.all([full.start(), other.start()]);
  await full.line(/peer up/);
  return [full, other];
}

async function expectAll(replica: KvsInstanceProcess, keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    const { status, body } = await getKeyValue(replica, key);
    expect([status, body.value]).toEqual([200, `${key.slice(1)} ${value}`]);
  }
}

async function refusesAndHeals(): Promise<void> {
  const disk = new SmallDisk(smallMib);
  const [full, other] = await twoReplicas(path.join(disk.folder, 'data'));
  stop = async () => {
    await Promise.all([full.kill(), other.kill()]);
    disk.remove();
  };
  const written = await filled(full);
  await full.line(/The disk is full/);
  const refused = [
    await putKeyValue(full, 'k0', 'changed'),
    await deleteKey(full, 'k0'),
    await full.ask('PUT', '/view', { 'socket-address': '127.0.0.1:9' }),
  ];
  expect(refused.map(({ status }) => status)).toEqual([507, 507, 507]);
  expect(refused[0]?.headers.get('retry-after')).toMatch(/^\d+$/);
  await expectAll(full, written);
  const elsewhere = responseCausalMetadataOf(await putKeyValue(other, 'elsewhere', 1));
  expect((await getKeyValue(full, 'elsewhere', elsewhere)).status).toBe(503);

  disk.resize(largeMib);
  const isBack = async (): Promise<boolean> => (await putKeyValue(full, 'later', 1)).status < 300;
  await until(isBack, 'writes are taken again, without a restart', limits.waitMs);
  const hasOther = async (): Promise<boolean> =>
    (await getKeyValue(full, 'elsewhere', elsewhere)).status === 200;
  await until(hasOther, 'what was written elsewhere arrives', limits.waitMs);
  await full.kill();
  await full.start();
  await expectAll(full, written);
  const last = written.at(-1) as string;
  await until(
    async () => (await getKeyValue(other, last)).status === 200,
    'all is replicated',
    limits.waitMs,
  );
  await expectAll(other, written);
}
