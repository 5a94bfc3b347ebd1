import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { fixtureConfigText, TestFolder, twoServicesConfig } from '../testing/harness.ts';

let folder: TestFolder;
afterEach(() => folder.close());

describe('a port that is taken', () => {
  it('up names the process that holds the port, and a remedy', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => server.once('listening', resolve));
    const { port } = server.address() as AddressInfo;
    folder = new TestFolder(fixtureConfigText(`'echo-a': { main, port: ${port} }`));
    const { code, err } = await folder.run('up');
    server.close();
    expect(code).toBe(1);
    expect(err).toMatch(
      new RegExp(
        `^Port ${port} is taken by \\S+ \\(pid ${process.pid}: .+\\)\\. ` +
          'Stop it, or give echo-a another port in holdfast\\.config\\.ts\\.\\n$',
      ),
    );
    expect(await folder.run('ps')).toMatchObject({ code: 1 });
  });
});

describe('a data folder that cannot be written', () => {
  it.each([
    ['below a file', (path: string) => join(path, 'holdfast.config.ts', 'data'), 'ENOTDIR'],
    ['in /proc', () => '/proc/holdfast', 'ENOENT'],
  ])('up fails with a one-line error for a data folder %s', async (_, place, code) => {
    folder = new TestFolder(fixtureConfigText(twoServicesConfig));
    const data = place(folder.path);
    const { code: exitCode, out, err } = await folder.run('up', '--data', data);
    expect([exitCode, out]).toEqual([1, '']);
    expect(err).toMatch(
      new RegExp(
        `^The data folder ${data} cannot be written \\(${code}: .*\\)\\. Choose another with --data\\.\\n$`,
      ),
    );
  });
});

it('reports only the taken port among those of a service', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address() as AddressInfo;
  folder = new TestFolder(fixtureConfigText(`'echo-a': { main, ports: [0, ${port}], instances: 2 }`));
  const { err } = await folder.run('up');
  server.close();
  expect(err.split('\n')).toHaveLength(2);
  expect(err).toContain(`Port ${port} is taken by`);
});

describe('config errors', () => {
  const numbered = fixtureConfigText(twoServicesConfig).split('\n');
  const lineOf = (text: string): number => numbered.findIndex((line) => line.includes(text)) + 1;
  const services = lineOf('services:');

  it.each<[string, string, RegExp]>([
    [
      'a wrong value, in the system',
      fixtureConfigText("'echo-a': { main, port: 0, instances: 'two' }"),
      new RegExp(
        `^holdfast\\.config\\.ts:${services}:53 systems\\[0\\]\\.services\\.echo-a\\.instances: ` +
          'must be a whole number from 1 to 64, not "two"\\n$',
      ),
    ],
    [
      'an unknown key',
      fixtureConfigText(twoServicesConfig, 'prodution: true,'),
      /^holdfast\.config\.ts:19:3 prodution: is not known here\. Did you mean production\?\n$/,
    ],
    [
      'faults in production',
      fixtureConfigText(twoServicesConfig, 'production: true, faults: true,'),
      /^holdfast\.config\.ts:19:29 faults: cannot be true together with production: .*refuses faults\n$/,
    ],
    [
      'clashing ports',
      fixtureConfigText("'echo-a': { main, port: 7000 }, 'echo-b': { main, port: 7000 }"),
      /^holdfast\.config\.ts:7:\d+ .*: echo-a-1 and echo-b-1 would both listen on port 7000: give .*\n$/,
    ],
    [
      'a file that is not there',
      fixtureConfigText("'echo-a': { main: new URL('./none.ts', import.meta.url), port: 0 }"),
      /^holdfast\.config\.ts:7:33 systems\[0\]\.services\.echo-a\.main: there is no file none\.ts\n$/,
    ],
    [
      'a syntax error',
      'export default {\n  systems: [\n  services: 3 };\n',
      /^holdfast\.config\.ts:3:11 Expected .*\n$/,
    ],
    [
      'an error in a config that is compiled',
      "enum Colour { Red }\n\nthrow new Error('no colour');\n",
      /^holdfast\.config\.ts:3:7 throws: no colour\n$/,
    ],
    [
      'a config that throws',
      'const found = undefined as unknown as { x: { y: number } };\n\nexport default found.x.y;\n',
      /^holdfast\.config\.ts:3:22 throws: Cannot read properties of undefined \(reading 'x'\)\n$/,
    ],
    [
      'an import of a missing file',
      "import x from './none.ts';\nexport default x;\n",
      /^holdfast\.config\.ts:1:15 import '\.\/none\.ts': there is no such file\n$/,
    ],
    [
      'an import of a missing package',
      "import { x } from 'hold-fast/topology';\nexport default x;\n",
      /^holdfast\.config\.ts:1:19 import 'hold-fast\/topology': there is no such package: .*\n$/,
    ],
    [
      'an import of a missing export',
      "import { join } from 'node:path';\nimport { joi } from 'node:path';\nexport default joi;\n",
      /^holdfast\.config\.ts:2:10 The requested module 'node:path' does not provide an export named 'joi'\n$/,
    ],
    [
      'no default export',
      'export const config = {};\n',
      /^holdfast\.config\.ts: has no default export: write .*\n$/,
    ],
    [
      'an empty config',
      'export default { systems: [] };\n',
      /^holdfast\.config\.ts has no services: .*\n$/,
    ],
  ])('reports the location of %s', async (_, config, expected) => {
    folder = new TestFolder(config);
    const { code, out, err } = await folder.run('up');
    expect(err).toMatch(expected);
    expect([code, out]).toEqual([1, '']);
  });

  it('reports the location of an error in an imported system file', async () => {
    folder = new TestFolder("import echo from './system.ts';\nexport default { systems: [echo] };\n");
    folder.write('system.ts', "export default {\n  name: 'echo',\n  services: { a: { port: -1 } },\n};\n");
    expect((await folder.run('up')).err).toBe(
      'system.ts:3:18 services.a.main: is missing: it must be a file URL such as ' +
        "new URL('./main.ts', import.meta.url)\n" +
        'system.ts:3:26 services.a.port: ' +
        'must be a whole number from 0 to 65535 (0 takes a free port), not -1\n',
    );
    folder.write('system.ts', "const a = 1;\nthrow new Error('not today');\nexport default a;\n");
    expect((await folder.run('up')).err).toBe('system.ts:2:7 throws: not today\n');
    folder.write('system.ts', 'export default [;\n');
    expect((await folder.run('up')).err).toBe('system.ts:1:17 Expression expected\n');
  });

  it('explains how to use import in a CommonJS package', async () => {
    folder = new TestFolder();
    folder.write(
      'holdfast.config.js',
      "import { join } from 'node:path';\nexport default { systems: [], join };\n",
    );
    folder.write('package.json', '{ "type": "commonjs" }');
    expect((await folder.run('up')).err).toMatch(
      /^holdfast\.config\.js: Cannot use import .*: put "type": "module" into .*, or name the file \.mts$/m,
    );
  });

  it('refuses faults from the environment in production', async () => {
    folder = new TestFolder(fixtureConfigText(twoServicesConfig, 'production: true,'));
    const up = folder.start(['up'], { HOLDFAST_FAULTS: 'on' });
    expect((await up.exit).code).toBe(1);
    expect(up.err).toBe('A production topology refuses faults: unset HOLDFAST_FAULTS.\n');
  });

  it('reports a missing config file', async () => {
    folder = new TestFolder();
    expect(await folder.run('up')).toMatchObject({
      code: 1,
      err:
        'There is no holdfast.config.ts here or in a folder above. ' +
        'Write one (docs/reference/config.md says how), or name it with --config.\n',
    });
    expect(await folder.run('up', '--config', 'x.ts')).toMatchObject({
      err: 'There is no config file x.ts.\n',
    });
  });

  it('suggests the closest match for an unknown system', async () => {
    folder = new TestFolder(fixtureConfigText(twoServicesConfig));
    const { code, err } = await folder.run('up', 'pai');
    expect([code, err]).toEqual([2, 'There is no system pai. Did you mean pair?\n']);
  });
});
