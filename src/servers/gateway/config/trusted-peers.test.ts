import { expect, it } from 'vitest';
import { trustedPeerPredicate } from './trusted-peers.ts';

it('matches trusted addresses and CIDRs, including IPv4-mapped IPv6 addresses', () => {
  const isTrusted = trustedPeerPredicate(['10.0.0.0/8', '192.168.1.7', 'fd00::/8', '::1']);
  const trusted = ['10.1.2.3', '::ffff:10.1.2.3', '192.168.1.7', 'fd12::1', '::1'];
  const others = ['11.1.2.3', '192.168.1.8', '::ffff:11.1.2.3', 'fe80::1', '::2', '', 'localhost'];
  expect(trusted.map(isTrusted)).toEqual(trusted.map(() => true));
  expect(others.map(isTrusted)).toEqual(others.map(() => false));
  expect(trustedPeerPredicate([])('127.0.0.1')).toBe(false);
});
