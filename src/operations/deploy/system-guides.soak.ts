// Follows the requirements page and the guides of echo, kvs and the toy store as a person would: beside one
// `npm start`, on its own ports, with whatever earlier steps left running. Namespaces keep that apart from
// this machine's ports and from the checkout's data, so it needs root.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { PersistentBashSession, readGuideShellSteps } from './testing/shell-guide.ts';

const root = path.resolve(import.meta.dirname, '../../..');
const patiently = { timeout: 240_000, interval: 500 };
let namespaces: ChildProcess;
let terminal: PersistentBashSession;

beforeAll(async () => {
  mkdirSync(path.join(root, '.holdfast'), { recursive: true });
  const env = { PATH: process.env.PATH, HOME: process.env.HOME, npm_config_update_notifier: 'false' };
  const script = 'ip link set lo up && mount -t tmpfs none .holdfast && npm start; true';
  namespaces = spawn('unshare', ['--net', '--pid', '--mount-proc', '--kill-child', 'bash', '-c', script], {
    cwd: root,
    env,
  });

  let output = '';
  for (const stream of [namespaces.stdout, namespaces.stderr]) {
    stream.on('data', (chunk) => {
      if (!output.includes('See it all')) output += chunk;
    });
  }
  await vi.waitFor(() => expect(output).toContain('See it all'), patiently);

  const { pid } = namespaces;
  const enter = [
    'nsenter',
    `--target=${pid}`,
    '--net',
    '--mount',
    '--wd',
    `--pid=/proc/${pid}/ns/pid_for_children`,
  ];
  terminal = new PersistentBashSession(root, env, enter);
  // On a terminal, curl shows no progress either.
  await terminal.run('curl() { command curl --no-progress-meter "$@"; }');
}, patiently.timeout);

afterAll(() => {
  namespaces?.kill('SIGKILL');
  terminal?.close();
});

describe('docs/requirements.md', () => {
  const requirements = readFileSync(path.join(root, 'docs/requirements.md'), 'utf8')
    .split('\n### ')
    .slice(1)
    .filter((section) => section.includes('```sh'))
    .map((section) => {
      const [title] = section.split('\n');
      const [, script, output] = /```sh\n(.*?)\n```\n\nThe output includes ([^\n]+)/s.exec(section);
      const commands = script.split('\n').filter((line) => !line.startsWith('#'));
      return [title, commands, [...output.matchAll(/`([^`]+)`/g)].map(([, text]) => text)];
    });

  beforeAll(() => terminal.follow(readGuideShellSteps('requirements')[0]));

  it.each(requirements)(
    '%s',
    async (_title, commands, expected) => {
      const output = await runToSuccess(commands.join(' &&\n'));
      for (const text of expected) expect(output).toContain(text);
    },
    patiently.timeout,
  );
});

it.each(['echo', 'kvs', 'toystore'])(
  'the guide of %s works from top to bottom',
  async (name) => {
    for (const [index, step] of readGuideShellSteps(`guides/${name}`).entries()) {
      const { script, expected } = step;
      // A start by hand needs the ports of the system that runs here.
      if (/^(docker |grpcurl |node systems\/\S+\/main\.ts)/.test(script)) continue;

      const isServer = script.includes('holdfast node');
      if (isServer || script.startsWith('while ')) {
        const log = `.holdfast/${name}-${index}.log`;
        await terminal.run(`(${script}) > ${log} 2>&1 &`);
        await expect
          .poll(() => terminal.run(`cat ${log}`), patiently)
          .toMatch(isServer ? /listening/ : /order_number/);
      } else if (expected !== undefined) await terminal.follow(step);
      // The read from a replica that is behind is meant to fail.
      else await runToSuccess(script.includes('--fresh') ? script : `(set -e\n${script})`);
    }
  },
  2 * patiently.timeout,
);

async function runToSuccess(script) {
  const output = await terminal.run(`${script}\necho "status $?"`);
  expect(output, script).toMatch(/status 0\n$/);
  return output;
}
