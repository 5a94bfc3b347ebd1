import { freePort } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { KvsInstanceProcess } from './testing/instance.ts';

const logLoads = `import { registerHooks } from 'node:module';
  registerHooks({ load: (url, context, next) => (console.log('loads', url), next(url, context)) });`;

it('a replica loads no client, schema compiler or registry store', async () => {
  const port = await freePort();
  const replica = await new KvsInstanceProcess(port, {
    SOCKET_ADDRESS: `127.0.0.1:${port}`,
    VIEW: `127.0.0.1:${port}`,
    DATA_DIR: ':memory:',
    // Only the sources are loaded under the names of their files.
    HOLDFAST_BUILD: 'off',
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(logLoads)}`,
  }).start();
  onTestFinished(() => replica.kill());
  const loaded = replica.lines.filter((line) => line.startsWith('loads '));
  expect(loaded).toContainEqual(expect.stringContaining('/node_modules/fastify/'));
  expect(loaded).toContainEqual(expect.stringContaining('/service/http/direct-routes.ts'));
  const unused = /\/(undici|zod|ajv|kysely|pg|@bufbuild|calls\/core|registry\/core|grpc|database)\//;
  expect(loaded.filter((line) => unused.test(line))).toEqual([]);
});
