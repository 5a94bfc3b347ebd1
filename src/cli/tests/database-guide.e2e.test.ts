import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestFolder } from '../testing/harness.ts';

const root = join(import.meta.dirname, '../../..');

it('the example of the database guide runs as written', async () => {
  const guide = readFileSync(join(root, 'docs/guides/database.md'), 'utf8');
  const folder = new TestFolder();
  onTestFinished(() => folder.close());
  folder.linkPackages('holdfast', 'zod');
  folder.write('package.json', '{ "type": "module" }');
  const freePorts = 'registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: false,';
  for (const [, name = '', code = ''] of guide.matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs)) {
    folder.write(name, code.replace('defineConfig({', `$& ${freePorts}`));
  }
  await folder.up();
  const gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;

  const calls = [...guide.matchAll(/^curl (?:-X (\w+) )?localhost:8000(\S+) +# (.*)$/gm)];
  expect(calls).toHaveLength(2);
  for (const [, method = 'GET', path, body] of calls) {
    expect(await (await fetch(`${gateway}${path}`, { method })).text()).toBe(body);
  }
  const withdraw = async () => (await fetch(`${gateway}${calls[0]?.[2]}`, { method: 'POST' })).status;
  const statuses = await Promise.all(Array.from({ length: 6 }, withdraw));
  expect(statuses.sort()).toEqual([200, 200, 400, 400, 400, 400]);
});
