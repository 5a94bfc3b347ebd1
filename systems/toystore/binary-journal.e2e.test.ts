import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { CatalogProcess } from './catalog/testing/catalog-process.ts';
import { ToystoreUnderTest } from './testing/toystore.ts';

// The store was written by 0.10.0, with a list of its own, and was killed. Its catalog's journal has every
// kind of record. `compacted-catalog` is the same catalog, after it has written a snapshot.
const archive = path.join(import.meta.dirname, 'testdata/0.10.0.tgz');
const toys = { Tux: 100 };

const accounts = [
  { name: 'Tux', initial: 100, restocked: 0, taken: 3, released: 0, withdrawn: 3, left: 94 },
  { name: 'Lego', initial: 50, restocked: 95, taken: 45, released: 0, withdrawn: 0, left: 100 },
  { name: 'Pokémon', initial: 20, restocked: 0, taken: 4, released: 4, withdrawn: 0, left: 20 },
  { name: 'Drum', initial: 30, restocked: 0, taken: 0, released: 0, withdrawn: 0, left: 30 },
];

it('keeps the orders and idempotency keys of 0.10.0', async () => {
  const store = await ToystoreUnderTest.start({ archive, toys });
  onTestFinished(() => store.stop());
  const read = async (target) => (await store.frontEnd.ask('GET', target)).body.data;

  expect(await read('/orders/1')).toEqual({ number: 1, name: 'Lego', quantity: 45, price: 15.99 });
  expect(await read('/orders/2')).toEqual({ number: 2, name: 'Tux', quantity: 1, price: 20.5 });

  const repeated = await store.order('Tux', 2, { 'idempotency-key': 'first' });
  expect(repeated.body.data).toEqual({ order_number: 0 });
  expect((await store.order('Drum')).body.data).toEqual({ order_number: 3 });
});

it.each(['catalog', 'compacted-catalog'])('keeps the stock and verdicts in %s of 0.10.0', async (name) => {
  const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-toystore-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await extract({ file: archive, cwd: folder, maxDecompressionRatio: 10_000 }, [name]);
  const catalog = await CatalogProcess.start({ toys, env: { DATA_DIR: path.join(folder, name) } });
  onTestFinished(() => catalog.remove());

  expect(await catalog.accounts()).toEqual(accounts);
  expect((await catalog.take('returned', 'Pokémon', 4)).status).toBe(409);
  expect((await catalog.take('never-taken', 'Pokémon', 1)).status).toBe(409);
  expect((await catalog.take('too-many', 'Pokémon', 1)).status).toBe(400);

  await catalog.take('new', 'Drum', 2);
  await catalog.kill();
  await catalog.start();
  expect((await catalog.ask('GET', '/products/Drum')).body.data).toEqual({
    name: 'Drum',
    price: 5,
    quantity: 28,
  });
});
