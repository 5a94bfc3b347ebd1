import { describe, expect, it } from 'vitest';
import { loadBalancerHashKeyOf, type RequestHeaderLookup, rateLimitKeyOf } from './client.ts';

const client = { address: '10.0.0.1', user: '7' };
const nobody = { address: '10.0.0.1', user: undefined };
const fieldsOf = (fields: Record<string, string>): RequestHeaderLookup => ({
  valueOf: (name) => fields[name],
});
const none = fieldsOf({});
const tenant = fieldsOf({ 'x-tenant': 'a' });

describe('client keys', () => {
  it('rate-limits by user or header if present, and otherwise by address', () => {
    expect(rateLimitKeyOf('address', client, none)).toBe('10.0.0.1');
    expect([rateLimitKeyOf('user', client, none), rateLimitKeyOf('user', nobody, none)]).toEqual([
      '=7',
      '10.0.0.1',
    ]);
    const by = { header: 'X-Tenant' };
    expect([rateLimitKeyOf(by, client, tenant), rateLimitKeyOf(by, client, none)]).toEqual([
      '=a',
      '10.0.0.1',
    ]);
  });

  it('derives the hash key from the user, address, header or path parameter', () => {
    expect(loadBalancerHashKeyOf(undefined, client, tenant)).toBeUndefined();
    expect([
      loadBalancerHashKeyOf('user', client, none),
      loadBalancerHashKeyOf('user', nobody, none),
    ]).toEqual(['7', '10.0.0.1']);
    expect(loadBalancerHashKeyOf('address', client, none)).toBe('10.0.0.1');
    expect(loadBalancerHashKeyOf({ header: 'X-Tenant' }, client, tenant)).toBe('a');
    expect(loadBalancerHashKeyOf({ param: 'room' }, client, none, { room: '1' })).toBe('1');
    expect(loadBalancerHashKeyOf({ param: 'room' }, client, none)).toBeUndefined();
  });
});
