import { expect, it, onTestFinished } from 'vitest';
import { checkConformance, seed } from './testing/conformance.ts';
import { systemConfigText, TestFolder } from './testing/harness.ts';

const system = (file: string) => import(new URL(`../../systems/${file}`, import.meta.url).href);

/** Runs a system, and returns the address of its gateway. */
async function start(name: string): Promise<string> {
  const folder = new TestFolder(systemConfigText(name));
  onTestFinished(() => folder.close());
  await folder.up(['--no-demo']);
  return `http://127.0.0.1:${(await folder.rows()).find(({ service }) => service === 'gateway')?.port}`;
}

it('the toy store sends only responses that its OpenAPI document describes', async () => {
  const { Toystore } = await system('toystore/front-end/contract.ts');
  const url = `${await start('toystore')}/toystore`;
  const known = [{ name: 'Tux', toy: 'Tux', number: '0', quantity: 1 }];
  const statuses = await checkConformance(Toystore, { url, known });
  const all = [200, 400, 404];
  const purchases = { buy: all, buyToy: all, buyNamed: all, buyByPath: all };
  // The default seed reaches a success and every failure that a request alone can cause.
  if (seed === 1)
    expect(statuses).toEqual({ products: [200], product: [200, 404], ...purchases, order: all });
}, 180_000);
