import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runNodeSync } from '../../foundation/host/testing/index.ts';
import { createTestProject } from '../../foundation/typescript/testing/index.ts';
import { TestFolder } from '../testing/harness.ts';
import { startServeProcess } from './testing/app.ts';

const urlOf = (path) => new URL(path, import.meta.url).href;

const children = {
  'tax.ts': 'export enum Tax { Full = 20 }',
  'child.ts': `import { Tax } from './tax';
    console.log(process.argv[2], Tax.Full, process.execArgv.includes('--no-deprecation'));`,
  'start.ts': `import { execFileSync, fork } from 'node:child_process';
    import { Worker } from 'node:worker_threads';
    const child = new URL('./child.ts', import.meta.url);
    new (class extends Worker {})(child, { argv: ['thread'] });
    fork(child, ['fork']);
    const options = '[process.execArgv.length, /register/.test(process.env.NODE_OPTIONS)].join()';
    console.log('other', String(execFileSync(process.execPath, ['-p', options])).trim());`,
};

it('gives the loader to a thread and a fork under serve, and to no other child process', async () => {
  const folder = new TestFolder("export default { services: { app: { module: './app.ts' } } };");
  onTestFinished(() => folder.close());
  folder.write('package.json', { type: 'module' });
  for (const [name, text] of Object.entries(children)) folder.write(name, text);
  folder.write(
    'app.ts',
    `import './start.ts'; import { defineService } from '${urlOf('../../entries/main/index.ts')}';
    export default defineService({ name: 'app' });`,
  );

  const { cli } = await startServeProcess(folder, { PORT: '0' });
  for (const line of [/^thread 20/m, /^fork 20/m, /^other 2,false/m]) await cli.sees(line);
});

it("passes a thread Node's other options, also beside those that only a process may have", () => {
  const { run } = createTestProject({
    ...children,
    'main.mjs': `import { passLoaderToThreadsAndForks } from '${urlOf('../inherit-loader.ts')}';
      passLoaderToThreadsAndForks();
      await import('./start.ts');`,
  });
  const options = ['--max-old-space-size=500', '--title', 'shop', '--no-deprecation'];
  expect(run('main.mjs', options)).toContain('thread 20 true');
});

it("leaves a user's own copy of one of Holdfast's dependencies to Node", () => {
  const { folder } = createTestProject({
    'node_modules/zod/package.json': { exports: './index.mjs' },
    'node_modules/zod/index.mjs': "export { default } from './old.js';",
    'node_modules/zod/old.js': "module.exports = 'CommonJS';",
    'main.js': "import zod from 'zod'; console.log(zod);",
  });
  expect(runNodeSync([join(folder, 'main.js')]).stdout.trim()).toBe('CommonJS');
});
