import { realpathSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { TestFolder } from '../../../../foundation/host/testing/index.ts';
import { simulate } from '../../../../operations/scenario/index.ts';

/** A folder with these files and a few packages, which is removed after the test. */
export function temporaryProject(files) {
  const project = new TestFolder();
  onTestFinished(() => project.close());

  project.linkPackages('express', 'kysely', 'pg', 'redis');
  for (const [name, content] of Object.entries(files)) project.write(name, content);
  return realpathSync(project.path);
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
