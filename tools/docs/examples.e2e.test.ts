import { pathToFileURL } from 'node:url';
import { startServices } from 'holdfast/api/testing';
import { defineService } from 'holdfast/service';
import { ServiceProcess } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { expectOutput, sectionOf, writeExample } from './example.ts';

it.each([
  ['../README', 'Your own app'],
  ['guides/authentication', 'Your own credentials'],
  ['guides/browser', ''],
  ['guides/http', ''],
  ['guides/middleware', ''],
  ['guides/streams', ''],
  ['guides/streams', 'Files'],
  ['guides/cache', 'Invalidation'],
  ['guides/calling', ''],
  ['guides/journal', ''],
  ['guides/link', ''],
  ['guides/simulation', 'A scenario'],
  ['guides/test-tools', 'Processes'],
  ['reference/errors', ''],
  ['reference/telemetry', ''],
])(
  'the example of %s prints what the page shows',
  (page, heading) => expectOutput(sectionOf(page, heading)),
  60_000,
);

it('the example of the registry guide prints what the page shows', async () => {
  const env = { CLUSTER_KEY: 'key-of-the-registry-guide' };
  const registry = new ServiceProcess('src/servers/registry/main.ts', { env });
  onTestFinished(async () => void (await registry.kill()));
  await registry.start();
  await expectOutput(sectionOf('guides/registry'), { ...env, HOLDFAST_REGISTRY: registry.url });
});

it('the first service greets', async () => {
  const { main, remove } = writeExample(sectionOf('guides/first-service'));
  onTestFinished(remove);
  const { default: greeter } = await import(pathToFileURL(main).href);
  const mail = defineService({ name: 'mail', http: (app) => void app.get('/mail/:to', () => []) });
  const app = await startServices([greeter, mail]);
  onTestFinished(() => app.stop());
  const response = await fetch(`${app.address('greeter')}/greet?name=Ada`);
  expect(await response.json()).toEqual({ text: 'Hello, Ada', mails: [] });
});
