import { expect, it } from 'vitest';
import { ComposeDataLocation } from './compose-site.ts';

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
  const site = await ComposeDataLocation.open(
    { run: async () => JSON.stringify({ name: 'shop', services }) },
    specs,
  );
  expect([...site.elsewhere.keys()]).toEqual(['config-1', 'file-1', 'gateway']);
});

it('refuses a backup of another major version of PostgreSQL', async () => {
  const config = JSON.stringify({ name: 'shop', services: { secrets: {}, 'postgres-1': {} } });
  const run = async (command) => (command === 'config' ? config : 'postgres (PostgreSQL) 17.6\n');
  const site = await ComposeDataLocation.open({ run }, []);
  const plan = (postgresVersion) => site.planRestore({ stores: ['postgres-1'], postgresVersion });
  await expect(plan('15')).rejects.toThrow('The backup is of PostgreSQL 15, and the stack has 17.');
  await expect(plan('17')).resolves.toMatchObject({ hasData: false });
});
