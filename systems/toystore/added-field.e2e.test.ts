import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ToystoreUnderTest } from './testing/toystore.ts';

const checkout = path.join(import.meta.dirname, '../..');

/** Returns a checkout whose toys have further fields. */
async function checkoutWith(fields) {
  const root = await mkdtemp(path.join(tmpdir(), 'holdfast-toystore-copy-'));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const name of ['package.json', 'systems/toystore']) {
    await cp(path.join(checkout, name), path.join(root, name), { recursive: true });
  }
  for (const name of ['node_modules', 'src'])
    await symlink(path.join(checkout, name), path.join(root, name));

  const schema = path.join(root, 'systems/toystore/product.ts');
  const text = await readFile(schema, 'utf8');
  await writeFile(schema, text.replace('quantity: z.int(),', `$& ${fields}`));
  return root;
}

it('reads, stores and serves fields that were added only to the schema of a toy', async () => {
  const root = await checkoutWith(
    'color: z.string().optional(), released: z.int().optional(), isSoft: z.boolean().optional(),',
  );
  const env = { HOLDFAST_BUILD: 'off' };
  const store = await ToystoreUnderTest.start({ root, env, toys: { Tux: 100 } });
  onTestFinished(() => store.stop());
  await store.order('Tux');

  const file = path.join(store.catalog.folder, 'toys.csv');
  await writeFile(
    file,
    'name,price,quantity,Color,Released,Is soft\nTux,15.99,100,black,1996,TRUE\nUno,2,5,,,\n',
  );
  await store.catalog.kill();
  await store.catalog.start();

  // Without the file, the fields can only come from the journal.
  await rm(file);
  await store.catalog.kill();
  await store.catalog.start();

  expect((await store.frontEnd.ask('GET', '/products')).body.data).toEqual([
    { name: 'Tux', price: 15.99, quantity: 99, color: 'black', released: 1996, isSoft: true },
    { name: 'Uno', price: 2, quantity: 5 },
  ]);
  expect((await store.catalog.ask('GET', '/catalog.csv')).text).toBe(
    'name,price,quantity,color,released,isSoft\nTux,15.99,99,black,1996,true\nUno,2,5,,,\n',
  );
});
