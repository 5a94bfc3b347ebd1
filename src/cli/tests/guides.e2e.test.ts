import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startServeProcess } from '../serve/testing/app.ts';
import { TestFolder } from '../testing/harness.ts';

const root = join(import.meta.dirname, '../../..');

const guides = ['apis', 'events', 'jobs', 'authentication', 'testing', 'replicated-log', 'causal-store'];

/** The files and the command lines of a guide's first example that has such lines. */
function exampleOf(guide: string): { files: [name: string, code: string][]; lines: string[] } {
  const sections = readFileSync(join(root, `docs/guides/${guide}.md`), 'utf8').split('\n## ');
  const example = sections.find((section) => section.includes('\n```\nnpx ')) ?? '';
  return {
    files: [...example.matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs)].map(([, name, code]) => [name, code]),
    lines: /\n```\n(npx .*?)\n```/s.exec(example)?.[1]?.split('\n') ?? [],
  };
}

function newProject(): TestFolder {
  const folder = new TestFolder();
  onTestFinished(() => folder.close());
  folder.linkPackages('holdfast', 'zod', '@types');
  folder.write('package.json', '{ "type": "module" }');
  folder.write('tsconfig.json', readFileSync(join(root, 'templates/tsconfig.json'), 'utf8'));
  return folder;
}

const configWithFreePorts = `import config from './holdfast.config.ts';
  const gateway = { ...config.gateway, port: 0 };
  export default { ...config, gateway, registry: { port: 0 }, collector: false, console: false };`;

/** Emulates the subset of curl that the guides use. */
async function curl(command: string, gateway: string, token: string): Promise<string> {
  const [, path] = /localhost:8000([^\s')]*)/.exec(command) ?? [];
  const [, body] = /-d '(.*?)'/.exec(command) ?? [];
  const headers = command.includes('Bearer $TOKEN') ? { authorization: `Bearer ${token}` } : {};
  const response = await fetch(gateway + path, { headers, ...(body && { method: 'POST', body }) });
  return response.text();
}

/** In an expected output, `...` stands for any text. */
const patternOf = (output: string): RegExp =>
  new RegExp(
    `^${output
      .split(/ ?\.\.\. ?/)
      .map((part) => part.replaceAll(/\W/g, '\\$&'))
      .join('.*')}$`,
    's',
  );

// One run checks all examples, because most of its time goes into Holdfast's own sources.
it('the examples of the guides compile', async () => {
  const folder = newProject();
  for (const guide of guides) {
    mkdirSync(join(folder.path, guide));
    for (const [name, code] of exampleOf(guide).files) folder.write(join(guide, name), code);
  }

  const tsc = join(root, 'node_modules/typescript/bin/tsc');
  const compiled = await folder.run('node', tsc, '--singleThreaded');
  expect(compiled).toMatchObject({ code: 0, out: '' });
});

it.each(guides)('the example of the guide %s runs as written', async (guide) => {
  const { files, lines } = exampleOf(guide);
  const folder = newProject();
  for (const [name, code] of files) folder.write(name, code);
  folder.write('free.mjs', configWithFreePorts);

  expect(lines.filter((line) => line.includes(' # '))).not.toEqual([]);
  let [gateway, token] = ['', ''];
  // Polling stands in for the reader's pauses.
  for (const line of lines.filter((line) => !line.startsWith('sleep '))) {
    const [command = '', output] = line.split(/ +# /);
    const run = async (): Promise<string> =>
      command.startsWith('npx')
        ? (await folder.run(...command.split(' ').slice(2))).out
        : curl(command, gateway, token);
    if (command === 'npx holdfast up') {
      await folder.up(['--config', 'free.mjs']);
      gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;
    } else if (command === 'npx holdfast serve --watch') {
      gateway = (await startServeProcess(folder, { PORT: '0' }, ['--watch'])).url;
    } else if (output === undefined) token = await run();
    else await expect.poll(run).toMatch(patternOf(output));
  }
});
