import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listening, serveForTest } from './testing/embedded.ts';

const byName = '{ MAIL: z.string() }';
const asObject = 'z.object({ MAIL: z.string() }).transform(({ MAIL }) => ({ MAIL, isChecked: true }))';
const ofOther = 'z.object({ OTHER: z.string().optional() })';

/** Serves `orders` and `reminders` with these declarations and variables, and a service that has neither. */
async function mailModes(declarations, variables, env = {}) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-variables-'));
  onTestFinished(() => folder.remove());
  const zod = JSON.stringify(import.meta.resolve('zod'));

  const services = {};
  for (const [index, name] of ['orders', 'reminders', 'other'].entries()) {
    const module = join(folder.path, `${name}.mjs`);
    const http = "(app, { config }) => void app.get('/mail', () => config.MAIL ?? mail)";
    writeFileSync(
      module,
      `import { z } from ${zod};
      const mail = process.env.MAIL ?? 'live';
      export default { name: '${name}', env: ${declarations[index]}, http: ${http} };`,
    );
    services[name] = { module, env: variables[index] ?? {} };
  }

  const url = await listening((await serveForTest({ services }, { env })).listener);
  return Promise.all(
    ['orders', 'reminders'].map(async (name) => (await fetch(`${url}/${name}/mail`)).text()),
  );
}

const differing = [{ MAIL: 'sandbox' }, { MAIL: 'off' }];

it.each([
  [[], 'MAIL in the env of orders and reminders,'],
  [[byName], 'MAIL in the env of reminders,'],
  [[ofOther, asObject], 'MAIL in the env of orders,'],
])('refuses a differing variable with the declarations %j', async (declarations, advice) => {
  await expect(mailModes(declarations, differing)).rejects.toThrow(advice);
});

it('gives each service its own value of a variable that they declare', async () => {
  expect(await mailModes([byName, asObject], differing)).toEqual(['sandbox', 'off']);
});

it('lets the environment decide a differing variable', async () => {
  expect(await mailModes([], differing, { MAIL: 'test' })).toEqual(['test', 'test']);
});

it('accepts equal variables, and differing ones that Holdfast reads for each service', async () => {
  const variables = [
    { MAIL: 'off', LOG_FORMAT: 'json', OTEL_SERVICE_NAME: 'a' },
    { MAIL: 'off', LOG_FORMAT: 'text', OTEL_SERVICE_NAME: 'b' },
  ];
  expect(await mailModes([], variables)).toEqual(['off', 'off']);
});
