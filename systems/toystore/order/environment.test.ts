import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readOrderServiceEnvironment } from './environment.ts';

const alone = { HOLDFAST_REGISTRY: 'none' };
const addresses = 'a:1,b:2,c:3';

describe('the environment of an order replica', () => {
  it('defaults to the first of three local replicas', () => {
    expect(readOrderServiceEnvironment({})).toEqual({
      id: 1,
      members: [
        { id: 1, address: '127.0.0.1:8111' },
        { id: 2, address: '127.0.0.1:8112' },
        { id: 3, address: '127.0.0.1:8113' },
      ],
      port: 8111,
      listenOn: undefined,
      folder: join('.holdfast', 'data', 'toystore-order-1'),
      catalog: undefined,
    });
  });

  it.each([
    [{ ORDER_ID: '2' }, 2, 8112],
    [{ PORT: '8113' }, 3, 8113],
    [{ ORDER_ID: '2', ORDER_PORT_2: '9000' }, 2, 9000],
    [{ ORDER_PORT_3: '9000', PORT: '9000' }, 3, 9000],
    [{ ORDER_ADDRESSES: addresses, ORDER_ADDRESS: 'c:3' }, 3, 3],
    [{ ORDER_ADDRESSES: ' a:1, b:2', ORDER_ID: '2' }, 2, 2],
    [{ ORDER_ADDRESSES: '2=b:2,4=d:7', ORDER_ADDRESS: 'd:7' }, 4, 7],
  ])('determines the id and the port from %j', (variables, id, port) => {
    expect(readOrderServiceEnvironment(variables)).toMatchObject({ id, port });
  });

  it('configures the listening address and the addresses of the members separately', () => {
    const own = readOrderServiceEnvironment({ ORDER_ID: '2', PORT: '9000' });
    expect(own.members[1]?.address).toBe('127.0.0.1:9000');
    const behindProxy = readOrderServiceEnvironment({ ORDER_ID: '2', PORT: '9000', ORDER_PORT_2: '9100' });
    expect(behindProxy.members[1]?.address).toBe('127.0.0.1:9100');
    const elsewhere = readOrderServiceEnvironment({
      ORDER_ID: '2',
      ORDER_HOST_2: 'toys.lan',
      ORDER_HOST_3: '::2',
    });
    expect(elsewhere.members.map(({ address }) => address)).toEqual([
      '127.0.0.1:8111',
      'toys.lan:8112',
      '[::2]:8113',
    ]);
    expect(elsewhere.listenOn).toBe('0.0.0.0');
    expect(readOrderServiceEnvironment({ ORDER_ID: '3', ORDER_HOST_3: '::2' }).listenOn).toBe('::');
  });

  it('gives each replica its own folder under a shared DATA_DIR', () => {
    expect(readOrderServiceEnvironment({ ORDER_ID: '2', DATA_DIR: 'd' }).folder).toBe(join('d', 'order-2'));
    expect(readOrderServiceEnvironment({ DATA_DIR: ':memory:' }).folder).toBeUndefined();
    const named = readOrderServiceEnvironment({ HOLDFAST_INSTANCE: 'toystore-order-7' });
    expect(named.folder).toBe(join('.holdfast', 'data', 'toystore-order-7'));
  });

  it('locates the catalog through the registry unless an address is configured', () => {
    expect(readOrderServiceEnvironment({}).catalog).toBeUndefined();
    expect(readOrderServiceEnvironment({ CATALOG_PORT: '9' }).catalog).toBe('127.0.0.1:9');
    expect(readOrderServiceEnvironment({ ...alone, CATALOG_HOST: 'toys.lan' }).catalog).toBe(
      'toys.lan:8101',
    );
  });

  it.each([
    [{ ORDER_ID: '4' }, /ORDER_ID must be one of 1, 2, 3, not "4"/],
    [{ ORDER_ID: 'two' }, /ORDER_ID/],
    [{ ORDER_ADDRESSES: 'a:1,b:2', ORDER_ID: '3' }, /one of 1, 2,/],
    [{ PORT: '9000' }, /PORT 9000 is none of the replicas 127.0.0.1:8111, .*ORDER_ID/],
    [{ ORDER_ADDRESSES: addresses, ORDER_ADDRESS: 'd:4' }, /ORDER_ADDRESS "d:4" is none/],
    [{ ORDER_ADDRESSES: 'a' }, /ORDER_ADDRESSES/],
    [{ ORDER_ADDRESSES: 'a:1,a:1' }, /different/],
    [{ ORDER_ADDRESSES: Array.from({ length: 10 }, (_, index) => `a:${index + 1}`).join() }, /up to 9/],
    [{ ORDER_PORT_2: 'x' }, /ORDER_PORT_2 must be a whole number from 1 to 65535/],
    [{ CATALOG_PORT: '70000' }, /CATALOG_PORT must be a whole number from 1 to 65535/],
  ])('rejects %j with an explanation', (variables, message) => {
    expect(() => readOrderServiceEnvironment(variables)).toThrow(message);
  });
});
