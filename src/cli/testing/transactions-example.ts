import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { TestFolder } from './harness.ts';

const root = join(import.meta.dirname, '../../..');

/** Runs the example of the transactions guide under `holdfast up`, on free ports. */
export async function startTransactionsGuideExample({ hasConsole = false } = {}) {
  const guide = readFileSync(join(root, 'docs/guides/transactions.md'), 'utf8');
  const folder = new TestFolder();
  onTestFinished(() => folder.close());
  folder.linkPackages('holdfast', 'zod');
  folder.write('package.json', '{ "type": "module" }');
  const own = hasConsole ? '{ port: 0 }' : 'false';
  const freePorts = `registry: { port: 0 }, gateway: { port: 0 }, collector: ${own}, console: ${own},`;
  for (const [, name = '', code = ''] of guide.matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs)) {
    folder.write(name, code.replace('defineConfig({', `$& ${freePorts}`));
  }
  await folder.up();
  const gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;
  return { guide, folder, gateway };
}
