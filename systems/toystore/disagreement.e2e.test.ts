import { rm } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ToystoreUnderTest } from './testing/toystore.ts';

let store: ToystoreUnderTest;

beforeAll(async () => {
  store = await ToystoreUnderTest.start({ toys: { Tux: 100, Uno: 100 } });
});

afterAll(() => store?.stop());

const reports = () =>
  store.replicas.flatMap(({ lines }) => lines.filter((line) => line.includes('disagree'))).join('\n');

it('refuses an Idempotency-Key that is reused for another toy or quantity', async () => {
  const key = { 'idempotency-key': 'once' };
  expect((await store.order('Tux', 5, key)).body.data).toEqual({ order_number: 0 });

  const refusal = {
    status: 409,
    body: { error: { code: 409, message: expect.stringContaining('new key') } },
  };
  expect(await store.order('Uno', 5, key)).toMatchObject(refusal);
  expect(await store.order('Tux', 6, key)).toMatchObject(refusal);
  expect((await store.order('Tux', 5, key)).body.data).toEqual({ order_number: 0 });
  expect([await store.catalog.left('Tux'), await store.catalog.left('Uno')]).toEqual([95, 100]);
  expect(reports()).toBe('');
});

it('reports an empty catalog beside existing orders', async () => {
  await store.catalog.kill();
  await rm(path.join(store.catalog.folder, 'data'), { recursive: true });
  await store.catalog.start();

  expect((await store.order('Uno')).status).toBe(200);
  await expect.poll(reports).toMatch(/catalog is empty or older.*taken 1 .* 6 were ordered.*same backup/);
});

it('reports a catalog that has sold more than the orders know', async () => {
  await store.catalog.take('elsewhere', 'Tux', 20);

  expect((await store.order('Uno')).status).toBe(200);
  await expect.poll(reports).toMatch(/orders are older.*taken 22 .* 7 were ordered.*same backup/);
});

it('says why a purchase fails when the catalog has settled later ones', async () => {
  const tomorrow = (Date.now() + 86_400_000) * 1_000;
  await store.catalog.take(tomorrow, 'Tux', 1, { settled_below: tomorrow });

  const { status, body } = await store.order('Uno');
  expect([status, body.error.message]).toEqual([
    503,
    expect.stringMatching(/orders are older.*same backup/),
  ]);
  await expect.poll(reports).toMatch(/has settled later purchases.*same backup/);
});
