import { expect, it } from 'vitest';
import { errorBody } from '../../testing/rows.ts';
import type { BarbershopFixture } from '../../testing/stage.ts';

/** Tests the barbershop's gateway and registry features other than proxying. */
export function gatewayAndRegistryAcceptance(stage: () => BarbershopFixture): void {
  it('serves the status routes of the gateway and the registry', () => showsLife(stage()));
  it('accepts registrations in the classic format', () => takesRegistrations(stage()));
  it('balances requests round-robin across instances', () => asksInTurn(stage()));
}

async function showsLife({ shop }: BarbershopFixture): Promise<void> {
  const servers = { 'API Gateway': shop.gateway, 'Service discovery': shop.addressOf('registry') };
  for (const [name, address] of Object.entries(servers)) {
    const answer = await fetch(`http://${address}/status`);
    const message = `${name} running at http://${address} is alive!`;
    expect([answer.status, await answer.json()]).toEqual([200, { message }]);
  }
}

async function takesRegistrations({ shop, isLab }: BarbershopFixture): Promise<void> {
  const register = async (body: object, headers = {}) => {
    const url = `http://${shop.addressOf('registry')}/register`;
    const answer = await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) });
    return [answer.status, await answer.json()];
  };
  const host = shop.addressOf('authen-1');
  const service = { host, type: 'barberService' };
  const key = { 'x-holdfast-key': await shop.clusterKey() };
  const registered = [200, { message: `Service registered: ${host} as barberService` }];
  const missing = [400, errorBody('Host and service type are required.')];
  expect(await register({ host }, key)).toEqual(missing);
  expect(await register(service, key)).toEqual(registered);
  const keyless = errorBody('Registering needs the cluster key in the header x-holdfast-key.');
  expect(await register(service)).toEqual(isLab ? registered : [401, keyless]);
}

async function asksInTurn({ shop }: BarbershopFixture): Promise<void> {
  for (const service of ['authen', 'chat']) {
    const isInTurn = async () => {
      const said: string[] = [];
      for (let time = 0; time < 12; time++)
        said.push((await shop.ask('GET', `/${service}/utilities/status`)).text);
      return said.every((text, at) => at === 0 || text !== said[at - 1]);
    };
    // Waits until requests alternate between the instances, because the instance that registered later gets
    // fewer requests during slow start.
    await expect.poll(isInTurn).toBe(true);
  }
}
