import { until } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { mayMount, SmallDisk } from '../../../src/application/service/testing/index.ts';
import { CatalogProcess } from './testing/catalog-process.ts';

let stop: () => Promise<unknown> = async () => {};

afterEach(() => stop());

it('refuses purchases but serves reads under an injected full disk, then recovers', async () => {
  const catalog = await CatalogProcess.start();
  stop = () => catalog.remove();
  expect((await catalog.take(0, 'Tux', 1)).status).toBe(200);
  await catalog.inject({ kind: 'disk', full: true });
  const refused = [
    await catalog.take(1, 'Tux', 1),
    await catalog.take(2, 'Tux', 1),
    await catalog.release(0),
  ];
  for (const { status, body, headers } of refused) {
    expect([status, body.error, headers.get('retry-after')]).toEqual([
      503,
      { code: 503, message: expect.any(String) },
      '1',
    ]);
  }
  expect(await catalog.left('Tux')).toBe(99);
  await catalog.heal();
  await until(async () => (await catalog.take(2, 'Tux', 1)).status === 200, 'it sells again');
  // The first purchase was being written when the disk filled. Retrying its id reveals the outcome.
  expect((await catalog.take(1, 'Tux', 1)).status).toBe(200);
  expect(await catalog.left('Tux')).toBe(97);
  await catalog.kill();
  await catalog.start();
  expect(await catalog.left('Tux')).toBe(97);
});

// Mounting a small disk needs root. Without it, only the injected fault above is tested.
if (mayMount) {
  it('refuses purchases on a real full disk and recovers when it grows', refusesAndHeals, 240_000);
}

/** This name and these ids produce the largest possible entry. */
const name = '🧸'.repeat(100);
const idOf = (number: number): string => `${number}`.padStart(100, '漢');

async function refusesAndHeals(): Promise<void> {
  const disk = new SmallDisk(5);
  const toys = { [name]: 1_000_000 };
  const catalog = await CatalogProcess.start({ toys, env: { DATA_DIR: disk.folder } });
  stop = async () => {
    await catalog.remove();
    disk.remove();
  };
  const statuses: number[] = [];
  while (!statuses.includes(503)) {
    const from = statuses.length;
    const these = Array.from({ length: 100 }, (_, index) => catalog.take(idOf(from + index), name, 1));
    statuses.push(...(await Promise.all(these)).map(({ status }) => status));
    expect(statuses.length).toBeLessThan(20_000);
  }
  const sold = statuses.filter((status) => status === 200).length;
  expect(sold).toBeGreaterThan(1_000);
  expect(await catalog.left(name)).toBe(1_000_000 - sold);
  disk.resize(40);
  for (const [number, status] of statuses.entries()) {
    if (status === 200) continue;
    await until(async () => (await catalog.take(idOf(number), name, 1)).status === 200, 'it sells again');
  }
  await catalog.kill();
  await catalog.start();
  expect(await catalog.left(name)).toBe(1_000_000 - statuses.length);
}
