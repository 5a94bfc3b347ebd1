import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ServiceProcess } from 'holdfast/service/testing';
import { simulate, startServices } from 'holdfast/testing';
import { expect, it, onTestFinished } from 'vitest';
import { expectDocsExampleOutput, readDocsSection, writeDocsExampleProject } from './example.ts';

it.each([
  ['guides/authentication', ''],
  ['guides/browser', ''],
  ['guides/child-sagas', ''],
  ['guides/http', ''],
  ['guides/jobs', 'A due date'],
  ['guides/jobs', 'An export and a digest for each customer'],
  ['guides/middleware', ''],
  ['guides/forms', ''],
  ['guides/streams', ''],
  ['guides/streams', 'Files'],
  ['guides/cache', 'Invalidation'],
  ['guides/calling', 'A service without a contract'],
  ['internals/journal', ''],
  ['internals/link', ''],
  ['guides/simulation', 'A scenario'],
  ['guides/transactions', ''],
  ['guides/transactions', 'Waiting approvals'],
  ['internals/test-tools', 'Processes'],
  ['reference/errors', ''],
  ['reference/telemetry', ''],
])('the example of %s prints what the page shows', (page, heading) =>
  expectDocsExampleOutput(readDocsSection(page, heading)),
);

it('the example of the registry guide prints what the page shows', async () => {
  const env = { CLUSTER_KEY: 'key-of-the-registry-guide' };
  const registry = new ServiceProcess('src/servers/registry/main.ts', { env });
  onTestFinished(async () => void (await registry.kill()));
  await registry.start();
  await expectDocsExampleOutput(readDocsSection('internals/registry'), {
    ...env,
    HOLDFAST_REGISTRY: registry.url,
  });
});

it('the service of the first-service guide responds with a greeting', async () => {
  const { main, remove } = writeDocsExampleProject(readDocsSection('guides/first-service'));
  onTestFinished(remove);
  const { default: greeter } = await import(pathToFileURL(main).href);
  const app = await startServices([greeter]);
  onTestFinished(() => app.stop());
  const response = await fetch(`${app.address('greeter')}/greet?name=Ada`);
  expect(await response.json()).toEqual({ text: 'Hello, Ada' });
});

it('the WebSocket service of the first-service guide responds, and closes with 1012', async () => {
  const { main, remove } = writeDocsExampleProject(readDocsSection('guides/first-service', 'WebSockets'));
  onTestFinished(remove);
  const { default: shout } = await import(pathToFileURL(main).href);
  const app = await startServices([shout]);
  const socket = new WebSocket(app.address('shout').replace('http', 'ws'));
  await once(socket, 'open');

  socket.send('hello');
  const [{ data }] = await once(socket, 'message');
  const [[{ code }]] = await Promise.all([once(socket, 'close'), app.stop()]);
  expect({ data, code }).toEqual({ data: 'HELLO', code: 1012 });
});

it("the tutorial's scenario finds its bug, and passes with its fix", async () => {
  const [service, bug, fix] = ['Write a service', 'Find the bug', 'Fix it'].map((heading) =>
    readDocsSection('guides/tutorial', heading),
  );
  const { main, remove } = writeDocsExampleProject(service + bug);
  onTestFinished(remove);
  const { default: scenario } = await import(pathToFileURL(main).href);
  const [broken, fixed] = ['cards.ts', 'fixed.ts'].map((name) => path.join(main, '..', name));
  const run = (file) =>
    simulate({ ...scenario, services: [file], seeds: 20, reportFolder: path.dirname(main) });
  await expect(run(broken)).rejects.toThrow(/```text\n(.*)/.exec(bug)[1]);
  const handler = /```js\n(.*?)```/s.exec(fix)[1];
  writeFileSync(fixed, readFileSync(broken, 'utf8').replace(/async spend.*?\n {4}\},\n/s, handler));
  expect(await run(fixed)).toMatchObject({ seeds: 20, warnings: [] });
});
