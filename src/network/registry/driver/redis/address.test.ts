import { describe, expect, it } from 'vitest';
import { redisAddress } from './address.ts';

describe('redisAddress', () => {
  it.each([
    ['redis://127.0.0.1', '127.0.0.1:6379'],
    ['redis://127.0.0.1:6380/', '127.0.0.1:6380'],
    ['redis://user:p%40ss@cache.example:6380/4', 'cache.example:6380/4'],
    ['rediss://:secret@[::1]:6390/0', '[::1]:6390/0'],
  ])('keeps the URL %s and displays it without a password', (url, shown) => {
    expect(redisAddress(url)).toEqual({ url, shown, prefix: 'holdfast:registry:' });
  });

  it.each([
    '127.0.0.1:6379',
    'redis://',
    'redis:///0',
    'redis://host/name',
    'http://host',
    'redis://h:99999',
  ])('rejects the URL %j', (url) =>
    expect(() => redisAddress(url)).toThrow(
      /^HOLDFAST_REGISTRY_REDIS_URL must be an address such as redis:/,
    ),
  );

  it.each(['', 'a b', 'é', 'x'.repeat(129)])('rejects the key prefix %j', (prefix) => {
    expect(() => redisAddress('redis://h', prefix)).toThrow(/^HOLDFAST_REDIS_PREFIX must be printable/);
  });
});
