import { expect, it, onTestFinished } from 'vitest';
import { TestFolder } from '../testing/harness.ts';

const service = `
  import { defineService } from '${import.meta.resolve('holdfast')}';
  export default defineService({
    name: 'app',
    http: (app) => void app.get('/client', ({ headers }) => headers['x-forwarded-for']),
  });`;

const config = `export default {
  services: { app: { module: './app.ts' } },
  routes: [{ path: '/client', service: 'app' }],
  gateway: { port: 0 },
};`;

/** Starts `serve`. `ask` connects to a host, and resolves to the client's address as the service sees it. */
async function serve(env) {
  const folder = new TestFolder(config);
  onTestFinished(() => folder.close());
  folder.write('app.ts', service);
  const cli = folder.start(['serve'], env);
  const [, port, address] = /port=(\d+) address=(\S+)/.exec(await cli.line(/listening/));

  const ask = (host, headers) =>
    fetch(`http://${host}:${port}/client`, { headers }).then(
      (response) => response.text(),
      ({ cause }) => cause.code,
    );
  return { ask, host: new URL(address).hostname };
}

it('answers over IPv4 and IPv6 with PORT, and keeps the plain address of an IPv4 client', async () => {
  const { ask } = await serve({ PORT: '0', HOLDFAST_TRUSTED_PEERS: '127.0.0.1' });
  const forwarded = { 'x-forwarded-for': '192.0.2.7' };

  expect(await ask('127.0.0.1')).toBe('127.0.0.1');
  expect(await ask('127.0.0.1', forwarded)).toBe('192.0.2.7, 127.0.0.1');
  expect(await ask('[::1]', forwarded)).toBe('::1');
});

it.each([
  ['0.0.0.0', { PORT: '0', HOST: '0.0.0.0' }],
  ['127.0.0.1', {}],
])('listens only on %s with %o', async (expected, env) => {
  const { ask, host } = await serve(env);
  expect(host).toBe(expected);
  expect(await ask('[::1]')).toBe('ECONNREFUSED');
});
