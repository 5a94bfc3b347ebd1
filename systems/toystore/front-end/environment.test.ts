import { describe, expect, it } from 'vitest';
import { readFrontEndEnvironment } from './environment.ts';

describe("the front end's environment", () => {
  it('defaults to registry discovery and a cache of ten products', () => {
    expect(readFrontEndEnvironment({})).toEqual({
      cacheEntries: 10,
      leaderCheckMs: 250,
      catalog: undefined,
      orders: undefined,
    });
  });

  it('sets upstream hosts and ports, with defaults for the parts omitted', () => {
    const named = { CATALOG_HOST: 'catalog', ORDER_HOST_1: 'one', ORDER_PORT_2: '9', ORDER_HOST_3: '::1' };
    expect(readFrontEndEnvironment(named)).toMatchObject({
      catalog: 'catalog:8101',
      orders: [{ address: 'one:8111' }, { address: '127.0.0.1:9' }, { address: '[::1]:8113' }],
    });
    expect(readFrontEndEnvironment({ CATALOG_PORT: '9' })).toMatchObject({
      catalog: '127.0.0.1:9',
      orders: undefined,
    });
  });

  it('sets the cache size and the leader check interval', () => {
    expect(readFrontEndEnvironment({ CACHE_SIZE: '3', CACHE: 'ON', LEADER_CHECK_MS: '50' })).toMatchObject({
      cacheEntries: 3,
      leaderCheckMs: 50,
    });
    expect(readFrontEndEnvironment({ CACHE_SIZE: '3', CACHE: 'off' }).cacheEntries).toBeUndefined();
    expect(readFrontEndEnvironment({ CACHE_SIZE: ' ', CACHE: '' }).cacheEntries).toBe(10);
  });

  it.each([
    [{ CACHE: 'yes' }, 'CACHE must be on or off, not "yes".'],
    [{ CACHE_SIZE: '0' }, 'CACHE_SIZE must be a whole number from 1 to'],
    [{ CACHE_SIZE: '1.5' }, 'CACHE_SIZE must be a whole number'],
    [{ LEADER_CHECK_MS: '1' }, 'LEADER_CHECK_MS must be a whole number from 10'],
    [{ CATALOG_PORT: '70000' }, 'CATALOG_PORT must be a whole number from 1 to 65535'],
    [{ ORDER_HOST_2: 'a b' }, 'ORDER_HOST_2 must be a host name'],
    [{ ORDER_HOST_1: 'http://one' }, 'ORDER_HOST_1 must be a host name'],
    [{ PORT: 'x' }, 'PORT must be a whole number'],
  ])('the environment %j is refused', (variables, message) => {
    expect(() => readFrontEndEnvironment(variables)).toThrow(message);
  });
});
