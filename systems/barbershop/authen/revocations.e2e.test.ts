import { createServer } from 'node:http';
import { openDatabase } from 'holdfast/database';
import { newSqlite, type TestPlace } from 'holdfast/database/testing';
import { nodeHost } from 'holdfast/host/node';
import { freePort } from 'holdfast/service/testing';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { AuthenInstances } from './testing/instances.ts';

const host = nodeHost({ faultsAllowed: false });
let port: number;
let place: TestPlace;
let authen: AuthenInstances;
/** The revocation requests that the gateway received. */
let heard: URL[];
/** The gateway's key id, which changes on every start. */
let kid: string;

const gateway = createServer(({ url = '', method }, response) => {
  if (method === 'POST') heard.push(new URL(url, 'http://gateway'));
  response.end(JSON.stringify({ keys: [{ kid }] }));
});

const openGateway = () => new Promise<void>((resolve) => gateway.listen(port, '127.0.0.1', resolve));

async function startAuthen() {
  authen = await AuthenInstances.start(place, { count: 1, env: { GATEWAYS: `127.0.0.1:${port}` } });
}

beforeEach(async () => {
  [heard, kid, port] = [[], 'first', await freePort()];
  place = await newSqlite();
});
afterEach(async () => {
  await authen.stop();
  gateway.close();
});

async function signOut(): Promise<string> {
  const { id, headers } = await authen.join('anna');
  expect((await authen.ask('POST', '/authen/signout', { headers })).status).toBe(204);
  return `/_holdfast/revocations/${id}`;
}

it('delivers pending revocations to a gateway when it comes back', async () => {
  await startAuthen();
  const before = Date.now();
  const revocation = await signOut();
  const after = Date.now();
  const said = () => authen.logged.join('');
  await expect.poll(said).toMatch(/WARN .*is not receiving user changes/);
  await openGateway();
  await expect.poll(() => heard.length).toBeGreaterThan(0);
  expect(heard[0]?.pathname).toBe(revocation);
  const untilMs = Number(heard[0]?.searchParams.get('until_ms'));
  expect(untilMs).toBeGreaterThanOrEqual(before);
  expect(untilMs).toBeLessThanOrEqual(after + 1);
  await expect.poll(said).toContain('hears of changed users again');
});

it('sends a revocation before the sign-out response and again after a gateway restart', async () => {
  // A gateway that is first seen later counts as restarted.
  await openGateway();
  await startAuthen();
  const revocation = await signOut();
  expect(heard.map(({ pathname }) => pathname)).toEqual([revocation]);
  kid = 'second';
  await expect.poll(() => heard.length).toBe(2);
  expect(heard[1]?.href).toBe(heard[0]?.href);
});

it('a past change with a future timestamp does not extend later revocations', async () => {
  await startAuthen();
  const database = await openDatabase(place.place, { host });
  const inAnHour = Date.now() + 3_600_000;
  await database.insertInto('changes').values({ user_id: 999, at_ms: inAnHour }).execute();
  await database.destroy();
  await openGateway();
  const revocation = await signOut();
  const delivered = heard.find(({ pathname }) => pathname === revocation);
  expect(Number(delivered?.searchParams.get('until_ms'))).toBeLessThanOrEqual(Date.now() + 1);
});
