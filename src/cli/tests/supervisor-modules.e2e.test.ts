import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { TestFolder } from '../testing/harness.ts';

// The first signal begins the record, and the second prints it.
const reporter = `
  import { registerHooks } from 'node:module';
  let urls;
  registerHooks({ load: (url, context, next) => (urls?.push(url), next(url, context)) });
  process.on('SIGUSR2', () => {
    console.log(urls ? 'loaded ' + JSON.stringify(urls) : 'recording');
    urls = [];
  });`;

const service = `
  import { defineService } from '${import.meta.resolve('holdfast')}';
  export default defineService({ name: 'app', http() {} });`;

const config = `export default {
  services: { app: { module: './app.ts', instances: 2 } },
  registry: { port: 0 }, gateway: { port: 0 }, collector: { port: 0 }, console: false,
};`;

it('up loads no file after its start, so a later installation cannot mix two releases in it', async () => {
  const folder = new TestFolder(config);
  onTestFinished(() => folder.close());
  folder.write('app.ts', service);
  const NODE_OPTIONS = `--import ${pathToFileURL(folder.write('reporter.mjs', reporter))}`;
  const up = await folder.up([], { NODE_OPTIONS, HOLDFAST_BUILD: 'off' });
  up.child.kill('SIGUSR2');
  await up.line(/^recording/);

  for (const action of ['eject', 'restart', 'kill']) await folder.output(action, 'app-1');
  await folder.output('restart', 'gateway');

  up.child.kill('SIGUSR2');
  const urls = JSON.parse((await up.line(/^loaded /)).slice('loaded '.length));
  expect(urls.filter((url) => url.startsWith('file:'))).toEqual([]);
});
