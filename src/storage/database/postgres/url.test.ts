import { expect, it } from 'vitest';
import { parsePostgresUrlSettings } from './url.ts';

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
  ['schema=a&pgbouncer=true', '', { schema: 'a', mayPrepare: false }],
  ['schema=public&pgbouncer=true&connection_limit=1', '', { schema: undefined, poolSize: 1, ignored: [] }],
  [
    'connect_timeout=15&pool_timeout=9&max=2',
    '',
    { connectTimeoutMs: 15_000, ignored: ['pool_timeout', 'max'] },
  ],
  ['options=endpoint%3Dep-1', 'options=endpoint%3Dep-1', { ignored: [] }],
  ['target_session_attrs=standby', '', { ignored: ['target_session_attrs'] }],
])('the URL parameter ?%s is passed to the driver as ?%s', (query, passed, settings) => {
  const connectionString = passed === '' ? base : `${base}?${passed}`;
  expect(parsePostgresUrlSettings(`${base}?${query}`)).toMatchObject({ connectionString, ...settings });
});

it('dbname replaces the database', () => {
  expect(parsePostgresUrlSettings(`${base}?dbname=other`).connectionString).toMatch(/5432\/other$/);
});

it.each([
  'sslmode=on',
  'hostaddr=127.0.0.1',
  'sslidentity=a.p12',
  'gssencmode=require',
  'connection_limit=0',
])('the URL parameter ?%s is reported as unsupported', (query) => {
  expect(parsePostgresUrlSettings(`${base}?${query}`)).toMatchObject({
    ignored: [query.split('=')[0]],
    poolSize: undefined,
  });
});

it('an unknown sslmode verifies the certificate', () => {
  expect(parsePostgresUrlSettings(`${base}?sslmode=on`).connectionString).toBe(
    `${base}?sslmode=verify-full`,
  );
});

it.each([
  ['localhost/a?sslmode=prefer', true],
  ['[::1]/a?sslmode=allow', true],
  ['localhost/a?sslmode=require', false],
  ['localhost/a?sslmode=prefer&host=db.example', false],
  ['127.0.0.1.example/a?sslmode=prefer', false],
  ['db.example/a?sslmode=prefer', false],
  ['db.example/a?sslmode=prefer&uselibpqcompat=true', true],
])('postgres://%s may do without TLS: %s', (rest, expected) => {
  expect(parsePostgresUrlSettings(`postgres://${rest}`).plaintextString !== undefined).toBe(expected);
});
