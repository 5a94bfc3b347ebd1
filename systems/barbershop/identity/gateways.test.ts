import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { parseEnvironment } from 'holdfast/service';
import { createLogger } from 'holdfast/telemetry';
import { afterEach, describe, expect, it } from 'vitest';
import { readEnvironment } from '../authen/environment.ts';
import { Gateways } from './gateways.ts';

const ends: (() => void)[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end();
});

async function gateway(answer: RequestListener): Promise<string> {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  ends.push(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const logged: string[] = [];
const context = {
  env: parseEnvironment({ CLUSTER_KEY: 'secret' }),
  log: createLogger({ format: 'text', level: 'info', service: 's', write: (line) => logged.push(line) }),
};

describe('gateways', () => {
  it('show their keys, which count while one is away', async () => {
    const isAway = { first: false, second: false };
    const serving = (name: 'first' | 'second') =>
      gateway((_request, response) => {
        response.statusCode = isAway[name] ? 503 : 200;
        response.end(JSON.stringify({ keys: [{ kid: name }] }));
      });
    const gateways = new Gateways([await serving('first'), await serving('second')], context);
    const both = { keys: expect.arrayContaining([{ kid: 'first' }, { kid: 'second' }]) };
    expect(await gateways.publicKeys()).toEqual(both);
    isAway.first = true;
    expect(await gateways.publicKeys()).toEqual(both);
    const gone = new Gateways(['127.0.0.1:1'], context);
    await expect(gone.publicKeys()).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('are told of revocations with the cluster key', async () => {
    const heard: unknown[] = [];
    const address = await gateway(({ method, url, headers }, response) => {
      heard.push([method, url, headers['x-holdfast-key']]);
      response.writeHead(204).end();
    });
    await new Gateways([address], context).revoke(address, 7, 1_234);
    expect(heard).toEqual([['POST', '/_holdfast/revocations/7?until_ms=1234', 'secret']]);
  });

  it('say where a client is, and nobody else does', () => {
    const gateways = new Gateways(['10.0.0.1:8000'], context);
    const from = (remoteAddress: string, way?: string) =>
      gateways.clientOf({ socket: { remoteAddress }, headers: way ? { 'x-forwarded-for': way } : {} });
    expect(from('::ffff:10.0.0.1', '203.0.113.7')).toBe('203.0.113.7');
    expect(from('10.0.0.1', '1.1.1.1, 203.0.113.7, 10.0.0.9')).toBe('203.0.113.7');
    expect(from('10.0.0.1')).toBe('10.0.0.1');
    // Whoever has one of these addresses has all of them.
    expect(from('10.0.0.1', '2001:db8::7')).toBe(from('10.0.0.1', '2001:db8::8'));
    expect(from('10.0.0.2', '203.0.113.7')).toBe('10.0.0.2');
    const onV6 = new Gateways(['[2001:db8::1]:8000'], context);
    const headers = { 'x-forwarded-for': '203.0.113.7' };
    const beside = onV6.clientOf({ socket: { remoteAddress: '2001:db8::2' }, headers });
    expect(beside).toBe('2001:db8:0:0::/64');
  });
});

describe('the environment', () => {
  it('says where the gateways are', () => {
    const defaults = {
      gateways: [],
      sleepS: 20,
    };
    expect(readEnvironment({ GATEWAYS: '' })).toEqual(defaults);
    const given = { GATEWAYS: '10.0.0.1:80, [::1]:81', SLEEP_DURATION_S: '1.5' };
    const gateways = ['10.0.0.1:80', '[::1]:81'];
    expect(readEnvironment(given)).toEqual({ gateways, sleepS: 1.5 });
  });

  it.each([
    [{ GATEWAYS: 'gateway:8000' }, /^GATEWAYS must be up to 16 of ip:port.*"gateway:8000"/],
    [{ GATEWAYS: Array(17).fill('10.0.0.1:80').join() }, /^GATEWAYS must be up to 16 /],
    [{ SLEEP_DURATION_S: '-1' }, /^SLEEP_DURATION_S must be a number of seconds from 0 to 3600, not "-1"/],
  ])('%j is refused in one sentence', (variables, sentence) => {
    expect(() => readEnvironment(variables)).toThrow(sentence);
  });
});
