import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { createTestAppFolder, startServeProcess } from './testing/app.ts';

const reporter = `
  import { registerHooks } from 'node:module';
  const urls = [];
  registerHooks({ load: (url, context, next) => (urls.push(url), next(url, context)) });
  const report = () => console.log('loaded', JSON.stringify([urls, process.moduleLoadList]), 'end');
  process.on('SIGUSR2', report);`;

it("serve starts without gRPC, the registry or Node's fetch, and loads no file twice", async () => {
  const folder = createTestAppFolder();
  onTestFinished(() => folder.close());
  folder.write('reporter.mjs', reporter);
  const NODE_OPTIONS = `--import ${pathToFileURL(join(folder.path, 'reporter.mjs'))}`;
  const { cli } = await startServeProcess(folder, { NODE_OPTIONS, HOLDFAST_BUILD: 'off' });

  cli.child.kill('SIGUSR2');
  await cli.sees(/ end$/m);
  const [urls, builtins] = JSON.parse(/^loaded (.*) end$/m.exec(cli.out)[1]);
  const files = urls.filter((url) => url.startsWith('file:'));

  expect(files.filter((url) => url.endsWith('/kysely/dist/kysely.js'))).toHaveLength(1);
  expect(files).toHaveLength(new Set(files).size);
  expect(files.filter((url) => /\/network\/(grpc|registry\/driver)\/|\/@bufbuild\//.test(url))).toEqual([]);
  expect(builtins).toContain('NativeModule http');
  expect(builtins.filter((name) => name.includes('undici'))).toEqual([]);
});
