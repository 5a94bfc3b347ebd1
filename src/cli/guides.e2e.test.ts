import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startTimeoutMs, TestFolder, testWaitTimeoutMs } from './testing/harness.ts';

const root = join(import.meta.dirname, '../..');

/** Writes the files of a guide's first example that has command lines, and returns those lines. */
function setUp(guide: string): { folder: TestFolder; lines: string[] } {
  const sections = readFileSync(join(root, `docs/guides/${guide}.md`), 'utf8').split('\n## ');
  const example = sections.find((section) => section.includes('\n```\nnpx ')) ?? '';
  const folder = new TestFolder();
  onTestFinished(() => folder.close());
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(root, join(folder.path, 'node_modules/holdfast'), 'junction');
  for (const name of ['zod', '@types']) {
    symlinkSync(join(root, 'node_modules', name), join(folder.path, 'node_modules', name), 'junction');
  }
  folder.write('package.json', '{ "type": "module" }');
  folder.write('tsconfig.json', readFileSync(join(root, 'templates/tsconfig.json'), 'utf8'));
  for (const [, name = '', code = ''] of example.matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs))
    folder.write(name, code);
  folder.write(
    'free.mjs',
    `import config from './holdfast.config.ts';
     const gateway = { ...config.gateway, port: 0 };
     export default { ...config, gateway, registry: { port: 0 }, collector: false, console: false };`,
  );
  return { folder, lines: /\n```\n(npx .*?)\n```/s.exec(example)?.[1]?.split('\n') ?? [] };
}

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

it.each(['apis', 'events', 'jobs', 'authentication', 'testing', 'replicated-log', 'causal-store'])(
  'the example of the guide %s compiles and runs as written',
  async (guide) => {
    const { folder, lines } = setUp(guide);
    const compiled = await folder.run(
      'node',
      join(root, 'node_modules/typescript/bin/tsc'),
      '--exactOptionalPropertyTypes',
    );
    expect(compiled).toMatchObject({ code: 0, out: '' });
    expect(lines.filter((line) => line.includes(' # '))).not.toEqual([]);
    let [gateway, token] = ['', ''];
    for (const line of lines) {
      const [command = '', output] = line.split(/ +# /);
      const run = async (): Promise<string> =>
        command.startsWith('npx')
          ? (await folder.run(...command.split(' ').slice(2))).out
          : curl(command, gateway, token);
      if (command === 'npx holdfast up') {
        await folder.up(['--config', 'free.mjs']);
        gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;
      } else if (output === undefined) token = await run();
      else await expect.poll(run, { timeout: testWaitTimeoutMs }).toMatch(patternOf(output));
    }
  },
  startTimeoutMs,
);
