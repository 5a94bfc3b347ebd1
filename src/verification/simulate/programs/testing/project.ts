import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { simulate } from '../../../../operations/scenario/index.ts';

const root = join(import.meta.dirname, '../../../../..');

/** A folder with these files and a few packages, which is removed after the test. */
export function temporaryProject(files) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'holdfast-program-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  mkdirSync(join(folder, 'node_modules'));
  for (const name of ['express', 'pg'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content.constructor === Object ? JSON.stringify(content) : content);
  }
  return folder;
}

/** A program that responds with what the body of an async function returns. */
export const httpServerSourceFromBody = (body) => `const handle = async () => { ${body} };
  require('http').createServer(async (_, response) => response.end(JSON.stringify(await handle())))
    .listen(8080);`;

/** Simulates the project's `main.js`, and returns its responses to some requests in each seed. */
export async function simulateAndCollectResponses(cwd, { program, count = 1, ...options } = {}) {
  const seen = [];
  await simulate({
    programs: { app: { main: 'main.js', cwd, ...program } },
    seeds: 1,
    faults: [],
    reportFolder: cwd,
    async workload({ address }) {
      for (let index = 0; index < count; index++) seen.push(await (await fetch(address('app'))).json());
    },
    invariant() {},
    ...options,
  });
  return seen;
}
