import { mayMount, SmallDisk, until } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { CatalogProcess } from './testing/catalog-process.ts';

let stop: () => Promise<unknown> = async () => {};

afterEach(() => stop());

it('a disk said to be full by a fault refuses, serves reads, and heals', async () => {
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
  // The first was on its way to the disk when that was full: its id says what has become of it.
  expect((await catalog.take(1, 'Tux', 1)).status).toBe(200);
  expect(await catalog.left('Tux')).toBe(97);
  await catalog.kill();
  await catalog.start();
  expect(await catalog.left('Tux')).toBe(97);
}, 120_000);

// Without root there is no disk to fill: the fault above takes its place.
if (mayMount) {
  it('a disk that is really full refuses, changes nothing, and heals with room', refusesAndHeals, 240_000);
}

/** The largest entry there can be. */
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
