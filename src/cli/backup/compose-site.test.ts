import { expect, it } from 'vitest';
import { ComposeSite } from './compose-site.ts';

it('finds outside databases in the config, in the Compose file and at the gateway', async () => {
  const [outside, inside] = ['postgres://u@db.example/x', 'postgres://u:p@postgres-1:5432/x'];
  const container = (name, environment) => [name, { command: ['holdfast', 'run', name], environment }];
  const services = Object.fromEntries([
    ['secrets', {}],
    container('config-1', {}),
    container('file-1', { DATABASE_URL: outside }),
    container('stack-1', { HOLDFAST_POSTGRES: inside }),
    container('gateway', { DATABASE_URL: outside }),
  ]);
  const specs = [
    { instance: 'config-1', env: { DATABASE_URL: outside } },
    {
      instance: 'stack-1',
      env: { DATABASE_URL: outside },
      deploy: { env: { DATABASE_URL: '{postgres}' } },
    },
  ];
  const site = await ComposeSite.open(
    { run: async () => JSON.stringify({ name: 'shop', services }) },
    specs,
  );
  expect(site.elsewhere).toEqual(['config-1', 'file-1', 'gateway']);
});
