import { expect, it, onTestFinished } from 'vitest';
import { createFetchClient as createClient } from '../../application/api/browser/index.ts';
import { checkOpenApiConformance, openApiConformanceSeed } from '../testing/conformance.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

const system = (file: string) => import(new URL(`../../../systems/${file}`, import.meta.url).href);

/** Runs a system. `url` is the address of its gateway. */
async function start(name: string, instances, env = {}): Promise<{ url: string; folder: TestFolder }> {
  const folder = new TestFolder(systemConfigText(name, undefined, instances));
  onTestFinished(() => folder.close());
  await folder.up(['--no-demo'], env);
  const gateway = (await folder.rows()).find(({ service }) => service === 'gateway');
  return { url: `http://127.0.0.1:${gateway?.port}`, folder };
}

it('the toy store sends only responses that its OpenAPI document describes', async () => {
  const { ToystoreApi } = await system('toystore/front-end/contract.ts');
  const { url } = await start('toystore', { 'toystore-order': 1 });
  const known = [{ name: 'Tux', toy: 'Tux', number: '0', quantity: 1 }];
  const statuses = await checkOpenApiConformance(ToystoreApi, { url, known });
  const [found, all] = [expect.arrayContaining([200, 404]), [200, 400, 404]];
  const purchases = { buy: all, buyToy: all, buyNamed: all, buyByPath: all };
  // With the default seed, the generated requests cover a success and every failure that a request alone can
  // cause.
  if (openApiConformanceSeed === 1)
    expect(statuses).toEqual({ products: [200], product: found, ...purchases, order: all });
});

it('the barbershop sends only responses that its OpenAPI document describes', async () => {
  const { services } = (await system('barbershop/system.ts')).default;
  const instances = { authen: 1, chat: 1, booking: 1 };
  const { url, folder } = await start('barbershop', instances, {
    SLEEP_DURATION_S: '0',
    PASSWORD_MEMORY_KIB: '8',
    TIMEOUT_MS: '300000',
  });
  const client = (name: string, headers = {}) =>
    createClient(services[name].api, { baseUrl: url, headers });
  const headers = [];
  for (const [username, type] of Object.entries({ anna: 'customer', ben: 'employee', root: 'customer' })) {
    const login = { username, password: 'secret' };
    await client('authen').signUp({ ...login, first_name: 'A', last_name: 'B', type });
    if (username === 'root') await folder.run('barbershop', 'admin', username);
    headers.push({ authorization: `Bearer ${(await client('authen').signIn(login)).token}` });
  }
  const hours = { time_zone: 'UTC', slot_minutes: 60, price: 1, week: { mon: [['00:00', '24:00']] } };
  await client('booking', headers[1]).setHours(hours);
  const slot = { employee_id: '2', date: '2097-01-07', starts_at: '2097-01-07T09:00:00Z' };
  await client('booking', headers[0]).book(slot);
  const known = [hours, slot, { id: '1' }, { id: '2', user_id: '2', username: 'anna', password: 'secret' }];

  const seen = new Set<number>();
  const check = async (name: string, isChosen = (_operation: string) => true): Promise<void> => {
    const { api } = services[name];
    const bindings = api.bindings.filter((binding) => isChosen(binding.name));
    const statuses = await checkOpenApiConformance(
      { ...api, bindings },
      { url, known, headers: [{}, ...headers] },
    );
    for (const status of Object.values(statuses).flat()) seen.add(status);
  };
  // These operations invalidate the tokens, so they run last.
  const endsSession = (operation: string) => ['changePassword', 'signOut', 'remove'].includes(operation);
  for (const name of ['booking', 'chat', 'analytics']) await check(name);
  await check('authen', (operation) => !endsSession(operation));
  await check('authen', endsSession);
  if (openApiConformanceSeed === 1)
    expect([...seen].sort()).toEqual([200, 201, 202, 204, 400, 401, 403, 404, 409, 415]);
}, 600_000);
