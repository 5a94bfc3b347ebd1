import { describe, expect, it } from 'vitest';
import { readKvsEnvironment } from './environment.ts';
import { limits } from './limits.ts';

const view = '10.0.0.1:8090,10.0.0.2:8090';

function addresses(count: number): string {
  return Array.from({ length: count }, (_, at) => `10.0.1.1:${at + 1}`).join(',');
}

describe("the store's environment", () => {
  it('defaults to a standalone store on loopback port 8090', () => {
    expect(readKvsEnvironment({})).toMatchObject({
      mode: { kind: 'alone' },
      port: 8090,
      listenOn: undefined,
      folder: '.holdfast/data/kvs-8090',
    });
  });

  it('derives the port, a wildcard listener and the data folder from SOCKET_ADDRESS', () => {
    expect(readKvsEnvironment({ SOCKET_ADDRESS: '10.0.0.1:8099' })).toMatchObject({
      mode: { kind: 'alone', address: '10.0.0.1:8099' },
      port: 8099,
      listenOn: '0.0.0.0',
      folder: '.holdfast/data/kvs-10.0.0.1-8099',
    });
    expect(readKvsEnvironment({ SOCKET_ADDRESS: '[::1]:8099' }).listenOn).toBe('::');
  });

  it('selects replica mode with VIEW and adds the local address if it is missing', () => {
    const { mode } = readKvsEnvironment({ SOCKET_ADDRESS: '10.0.0.2:8090', VIEW: view });
    expect(mode).toEqual({
      kind: 'replica',
      address: '10.0.0.2:8090',
      members: ['10.0.0.1:8090', '10.0.0.2:8090'],
      isAdded: false,
    });
    const missing = readKvsEnvironment({ SOCKET_ADDRESS: '10.0.0.3:1', VIEW: ` ${view}, 10.0.0.1:8090 ` });
    expect(missing.mode).toMatchObject({
      members: ['10.0.0.1:8090', '10.0.0.2:8090', '10.0.0.3:1'],
      isAdded: true,
    });
  });

  it('selects proxy mode with FORWARDING_ADDRESS', () => {
    expect(readKvsEnvironment({ FORWARDING_ADDRESS: '10.0.0.1:8090' }).mode).toEqual({
      kind: 'proxy',
      to: '10.0.0.1:8090',
    });
  });

  it.each([
    ...['127.0.0.1', 'localhost', '[::1]', '0.0.0.0', '[::]'].map((host) => ({ to: `${host}:8090` })),
    { to: '127.0.0.1:9000', PORT: '9000' },
    { to: 'localhost:9000', PORT: '9000', HOST: '0.0.0.0' },
    { to: '127.0.0.1:9000', SOCKET_ADDRESS: '10.0.0.1:9000' },
    { to: '10.0.0.1:9000', PORT: '8000', SOCKET_ADDRESS: '10.0.0.1:9000' },
    { to: 'kvs-1:8090', HOST: 'kvs-1' },
  ])('rejects a proxy that forwards to itself: %j', ({ to, ...others }) => {
    const variables = { FORWARDING_ADDRESS: to, ...others };
    expect(() => readKvsEnvironment(variables)).toThrow(/^FORWARDING_ADDRESS is the address of this proxy/);
  });

  it.each([
    { to: '127.0.0.1:8091' },
    { to: '127.0.0.1:8090', PORT: '9000' },
    { to: '10.0.0.2:8090', SOCKET_ADDRESS: '10.0.0.1:8090' },
    // The proxy listens on a different address of this machine.
    { to: '127.0.0.1:8090', HOST: '10.0.0.1' },
    { to: '127.0.0.1:8090', HOST: '127.0.0.2' },
  ])('accepts a proxy to another instance on the same machine: %j', ({ to, ...others }) => {
    expect(readKvsEnvironment({ FORWARDING_ADDRESS: to, ...others }).mode).toEqual({ kind: 'proxy', to });
  });

  it('limits the size of VIEW, counting the local address', () => {
    const VIEW = addresses(limits.viewMax - 1);
    const { mode } = readKvsEnvironment({ SOCKET_ADDRESS: '10.0.0.1:1', VIEW });
    expect(mode).toMatchObject({ isAdded: true, members: { length: limits.viewMax } });
    const more = { SOCKET_ADDRESS: '10.0.0.1:1', VIEW: addresses(limits.viewMax) };
    expect(() => readKvsEnvironment(more)).toThrow(
      'VIEW has 257 addresses with its own: 256 are the most.',
    );
  });

  it('selects the data folder, or memory, from DATA_DIR and the instance name', () => {
    expect(readKvsEnvironment({ DATA_DIR: ':memory:' }).folder).toBeUndefined();
    expect(readKvsEnvironment({ DATA_DIR: '/data' }).folder).toBe('/data');
    expect(readKvsEnvironment({ HOLDFAST_INSTANCE: 'kvs-2' }).folder).toBe('.holdfast/data/kvs-2');
  });

  it('treats empty variables as unset', () => {
    expect(readKvsEnvironment({ VIEW: '', SHARD_COUNT: ' ', FORWARDING_ADDRESS: '' }).mode.kind).toBe(
      'alone',
    );
  });

  it.each([
    [{ VIEW: view }, 'VIEW is set and SOCKET_ADDRESS is not'],
    [{ VIEW: 'x', SOCKET_ADDRESS: '10.0.0.1:1' }, 'VIEW must be addresses'],
    [{ VIEW: '10.0.0.1:1,,', SOCKET_ADDRESS: '10.0.0.1:1' }, 'VIEW must be addresses'],
    [{ VIEW: view, SOCKET_ADDRESS: '10.0.0.1:1', FORWARDING_ADDRESS: '10.0.0.9:1' }, 'are both set'],
    [{ SOCKET_ADDRESS: '10.0.0.1' }, 'SOCKET_ADDRESS must be host:port'],
    [{ FORWARDING_ADDRESS: 'http://10.0.0.1:80/' }, 'FORWARDING_ADDRESS must be host:port'],
    [{ FORWARDING_ADDRESS: '10.0.0.1:080' }, 'FORWARDING_ADDRESS must be host:port'],
    [{ SOCKET_ADDRESS: 'a\u009b\u202e"b:80' }, 'from 1 to 65535, not "a??\\"b:80".'],
    [{ VIEW: '10.0.0.1:1,x?y#z:1', SOCKET_ADDRESS: '10.0.0.1:1' }, 'each host:port, such as'],
    [{ SHARD_COUNT: '2' }, 'sharding is not supported'],
    [{ CAUSAL_WAIT_MS: '-1' }, 'CAUSAL_WAIT_MS must be a whole number of milliseconds from 0 to 60000'],
    [{ ANTI_ENTROPY_MS: '99' }, 'ANTI_ENTROPY_MS must be a whole number of milliseconds from 100'],
    [{ PORT: 'x' }, 'PORT must be a whole number'],
  ])('the environment %j is refused', (variables, message) => {
    expect(() => readKvsEnvironment(variables)).toThrow(message);
  });
});
