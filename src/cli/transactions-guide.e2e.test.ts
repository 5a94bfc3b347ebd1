import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startMs, TestFolder } from './testing/harness.ts';

const root = join(import.meta.dirname, '../..');

it(
  'the example of the transactions guide runs as written',
  async () => {
    const guide = readFileSync(join(root, 'docs/guides/transactions.md'), 'utf8');
    const folder = new TestFolder();
    onTestFinished(() => folder.close());
    mkdirSync(join(folder.path, 'node_modules'));
    symlinkSync(root, join(folder.path, 'node_modules/holdfast'), 'junction');
    symlinkSync(join(root, 'node_modules/zod'), join(folder.path, 'node_modules/zod'), 'junction');
    folder.write('package.json', '{ "type": "module" }');
    const freePorts = 'registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: false,';
    for (const [, name = '', code = ''] of guide.matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs)) {
      folder.write(name, code.replace('defineConfig({', `$& ${freePorts}`));
    }
    await folder.up();
    const gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;
    const send = (method, path, headers = {}) => fetch(`${gateway}${path}`, { method, headers });
    const json = async (path) => (await send('GET', path)).json();
    const poll = (read) => expect.poll(read, { timeout: 10_000 });

    const calls = [...guide.matchAll(/^curl (?:-X (\w+) )?localhost:8000(\S+) +# (\d+) ?(.*)$/gm)];
    expect(calls).toHaveLength(4);
    let last = new Response();
    for (const [, method = 'GET', path, status, body] of calls) {
      last = await send(method, path);
      expect(last.status, path).toBe(Number(status));
      if (body !== '') expect(await last.text()).toBe(body);
      if (method === 'DELETE') expect(last.headers.get('x-transaction-id')).toMatch(/^[0-9a-f]{32}$/);
    }
    const location = last.headers.get('location');
    expect(location).toBe(`/transactions/${(await last.json()).transaction_id}`);
    await poll(() => json(location)).toMatchObject({ kind: 'saga', state: 'waiting' });
    expect(await json('/users/all')).toEqual([{ name: 'eve' }]);
    expect((await send('POST', `${location}/cancel`)).status).toBe(202);
    await poll(() => json(location)).toMatchObject({ state: 'aborted' });
    expect(await json('/users/all')).toEqual([{ name: 'bob' }, { name: 'eve' }]);

    const again = () => send('DELETE', '/accounts/bob?grace_s=0', { 'idempotency-key': 'k' });
    const [first, second] = await Promise.all([again(), again()]);
    expect(second.headers.get('location')).toBe(first.headers.get('location'));
    await poll(() => json(first.headers.get('location'))).toMatchObject({ state: 'committed' });
    expect((await send('POST', `${first.headers.get('location')}/cancel`)).status).toBe(409);
    expect(await json('/notes/of/bob')).toEqual([]);
    expect((await send('DELETE', '/accounts/eve?grace_s=0', { 'idempotency-key': 'k' })).status).toBe(409);
    expect((await send('DELETE', '/accounts/eve?grace_s=soon')).status).toBe(400);
    expect((await send('GET', `/transactions/${'0'.repeat(32)}`)).status).toBe(404);
    expect((await send('POST', '/users/_holdfast/participant/v1')).status).toBe(404);
  },
  startMs,
);
