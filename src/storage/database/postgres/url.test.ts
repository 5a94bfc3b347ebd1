import { expect, it } from 'vitest';
import { settingsOf } from './url.ts';

const base = 'postgres://u:hidden@db.example:5432/shop';

it.each([
  ['', '', { isTlsOpen: true, ignored: [] }],
  [
    'sslmode=require&channel_binding=require',
    'sslmode=verify-full',
    { usesChannelBinding: true, ignored: ['channel_binding'] },
  ],
  ['sslmode=require&uselibpqcompat=true', 'sslmode=require&uselibpqcompat=true', { isTlsOpen: false }],
  ['sslrootcert=system', 'sslmode=verify-full', {}],
  ['sslcert=ca.pem&sslaccept=strict', 'sslrootcert=ca.pem&sslmode=verify-full', { ignored: [] }],
  ['sslmode=require&sslaccept=accept_invalid_certs', 'sslmode=verify-full', { ignored: ['sslaccept'] }],
  ['schema=public&pgbouncer=true&connection_limit=1', '', { schema: undefined, poolSize: 1, ignored: [] }],
  [
    'connect_timeout=15&pool_timeout=9&max=2',
    '',
    { connectTimeoutMs: 15_000, ignored: ['pool_timeout', 'max'] },
  ],
  ['options=endpoint%3Dep-1', 'options=endpoint%3Dep-1', { ignored: [] }],
  ['target_session_attrs=standby', '', { ignored: ['target_session_attrs'] }],
])('?%s is passed on as ?%s', (query, passed, settings) => {
  const connectionString = passed === '' ? base : `${base}?${passed}`;
  expect(settingsOf(`${base}?${query}`)).toMatchObject({ connectionString, ...settings });
});

it('dbname replaces the database', () => {
  expect(settingsOf(`${base}?dbname=other`).connectionString).toMatch(/5432\/other$/);
});

it.each([
  'sslmode=on',
  'hostaddr=192.0.2.1',
  'sslidentity=a.p12',
  'connection_limit=0',
  'schema=a&pgbouncer=true',
])('?%s is refused by name, without the password', (query) => {
  expect(() => settingsOf(`${base}?${query}`)).toThrow(
    new RegExp(`^In DATABASE_URL, ${query.split('=')[0]} (?!.*hidden)`),
  );
});
