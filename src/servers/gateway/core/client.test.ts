import { describe, expect, it } from 'vitest';
import { hashKey, type RequestFields, rateKey } from './client.ts';

const client = { address: '10.0.0.1', user: '7' };
const nobody = { address: '10.0.0.1', user: undefined };
const fieldsOf = (fields: Record<string, string>): RequestFields => ({ valueOf: (name) => fields[name] });
const none = fieldsOf({});
const tenant = fieldsOf({ 'x-tenant': 'a' });

describe('client keys', () => {
  it('rate-limits by user or header if present, and otherwise by address', () => {
    expect(rateKey('address', client, none)).toBe('10.0.0.1');
    expect([rateKey('user', client, none), rateKey('user', nobody, none)]).toEqual(['=7', '10.0.0.1']);
    const by = { header: 'X-Tenant' };
    expect([rateKey(by, client, tenant), rateKey(by, client, none)]).toEqual(['=a', '10.0.0.1']);
  });

  it('derives the hash key from the user, address, header or path parameter', () => {
    expect(hashKey(undefined, client, tenant)).toBeUndefined();
    expect([hashKey('user', client, none), hashKey('user', nobody, none)]).toEqual(['7', '10.0.0.1']);
    expect(hashKey('address', client, none)).toBe('10.0.0.1');
    expect(hashKey({ header: 'X-Tenant' }, client, tenant)).toBe('a');
    expect(hashKey({ param: 'room' }, client, none, { room: '1' })).toBe('1');
    expect(hashKey({ param: 'room' }, client, none)).toBeUndefined();
  });
});
