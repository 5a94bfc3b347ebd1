import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ToystoreUnderTest } from './testing/toystore.ts';

it('a lost catalog that had restocked agrees with the orders after the steps of the reference', async () => {
  const store = await ToystoreUnderTest.start({ toys: { Tux: 50, Uno: 50 }, env: { RESTOCK_MS: '50' } });
  onTestFinished(() => store.stop());
  const { catalog, frontEnd } = store;

  // More are sold than the catalog began with, so a new one could not reserve them.
  expect((await store.order('Tux', 50)).status).toBe(200);
  await expect.poll(() => catalog.left('Tux')).toBe(100);
  expect((await store.order('Tux', 60)).status).toBe(200);

  await Promise.all([frontEnd.kill(), catalog.kill()]);
  await rm(path.join(catalog.folder, 'data'), { recursive: true });
  await writeFile(
    path.join(catalog.folder, 'toys.csv'),
    'name,price,quantity\nTux,15.99,150\nUno,15.99,50',
  );
  await catalog.start();
  expect((await catalog.take('rebuild-Tux', 'Tux', 110)).status).toBe(200);
  await frontEnd.start();

  expect((await store.order('Tux', 1)).body.data).toEqual({ order_number: 2 });
  expect(await catalog.accounts()).toMatchObject([
    { name: 'Tux', taken: 111, left: 39 },
    { name: 'Uno', taken: 0, left: 50 },
  ]);
  expect(store.replicas.flatMap(({ lines }) => lines).join('\n')).not.toContain('disagree');
});
