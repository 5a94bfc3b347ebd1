import { describe, expect, it } from 'vitest';
import { RegistryUnderTest } from './testing/registry-under-test.ts';

describe("the registry's Redis settings", () => {
  it.each([
    ['http://secret@127.0.0.1', {}, /^HOLDFAST_REGISTRY_REDIS_URL must be an address/],
    ['redis://user:secret@127.0.0.1:6379/first', {}, /^HOLDFAST_REGISTRY_REDIS_URL must be an address/],
    ['redis://:sec%ret@127.0.0.1', {}, /^HOLDFAST_REGISTRY_REDIS_URL must have %/],
    [
      'redis://127.0.0.1:6379',
      { HOLDFAST_REDIS_PREFIX: 'with space' },
      /^HOLDFAST_REDIS_PREFIX must be printable ASCII/,
    ],
  ])('rejects an invalid setting without leaking the password: %s', async (url, more, sentence) => {
    const variables = { HOLDFAST_REGISTRY_REDIS_URL: url, ...more };
    const error = await RegistryUnderTest.start({ variables }).catch((thrown) => thrown);
    expect(error).toMatchObject({ code: 'invalid_argument', message: expect.stringMatching(sentence) });
    expect(error.message).not.toMatch(/sec(%)?ret/);
  });

  it('refuses to start with REDIS_URL alone', async () => {
    const variables = { REDIS_URL: 'redis://127.0.0.1:1/2' };
    await expect(RegistryUnderTest.start({ variables })).rejects.toThrow(/Set HOLDFAST_REGISTRY_REDIS_URL/);
  });

  it.each([
    ['redis://127.0.0.1:1/3', /^(?!.*REDIS_URL).*127\.0\.0\.1:1\/3/s, 503],
    ['none', /^(?!.*Redis)/is, 200],
  ])('ignores REDIS_URL if its own variable is %s', async (own, logged, status) => {
    const variables = { REDIS_URL: 'redis://127.0.0.1:1/2', HOLDFAST_REGISTRY_REDIS_URL: own };
    const registry = await RegistryUnderTest.start({ variables });
    try {
      expect((await registry.ask('GET', '/v1/services')).status).toBe(status);
      expect(registry.logged.join('')).toMatch(logged);
    } finally {
      await registry.stop();
    }
  });

  it('starts with an unreachable Redis, logs a warning and returns 503', async () => {
    const registry = await RegistryUnderTest.start({
      variables: { HOLDFAST_REGISTRY_REDIS_URL: 'redis://user:secret@127.0.0.1:1/2' },
    });
    try {
      const why = /^Redis at 127\.0\.0\.1:1\/2 cannot be used: .*ECONNREFUSED/;
      for (const answer of [
        await registry.put('a-1'),
        await registry.remove('a-1'),
        await registry.ask('GET', '/v1/services'),
        await registry.ask('GET', '/v1/watch'),
      ]) {
        const message = expect.stringMatching(why);
        expect(answer).toEqual({ status: 503, body: { error: { code: 'unavailable', message } } });
      }
      expect((await registry.ask('GET', '/health')).status).toBe(200);
      expect(registry.logged.join('')).toMatch(/WARN.*Redis at 127\.0\.0\.1:1\/2 cannot be used/);
      expect(registry.logged.join('')).not.toContain('secret');
    } finally {
      await registry.stop();
    }
  });
});
