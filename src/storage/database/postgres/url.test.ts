import { expect, it, onTestFinished, vi } from 'vitest';
import { parsePostgresUrlSettings } from './url.ts';

const base = 'postgres://u:hidden@db.example:5432/shop';

it.each([
  ['', 'sslmode=no-verify', { plaintextString: `${base}?sslmode=disable`, ignored: [] }],
  ['channel_binding=require', 'sslmode=no-verify', { plaintextString: undefined }],
  ['host=%2Frun', 'host=%2Frun', { plaintextString: undefined }],
  [
    'sslmode=require&channel_binding=require',
    'sslmode=verify-full',
    { channelBinding: 'require', ignored: [] },
  ],
  ['sslmode=require&uselibpqcompat=true', 'sslmode=require&uselibpqcompat=true', { isTlsOpen: false }],
  ['sslrootcert=system', 'sslmode=verify-full', {}],
  ['sslcert=ca.pem&sslaccept=strict', 'sslrootcert=ca.pem&sslmode=verify-full', { ignored: [] }],
  ['sslmode=require&sslaccept=accept_invalid_certs', 'sslmode=verify-full', { ignored: [] }],
  ['schema=a&pgbouncer=true', 'sslmode=no-verify', { schema: 'a', mayPrepare: false }],
  [
    'schema=public&pgbouncer=true&connection_limit=1',
    'sslmode=no-verify',
    { schema: undefined, poolSize: 1, ignored: [] },
  ],
  [
    'connect_timeout=15&pool_timeout=9&max=2',
    'sslmode=no-verify',
    { connectTimeoutMs: 15_000, ignored: ['pool_timeout', 'max'] },
  ],
  ['options=endpoint%3Dep-1', 'options=endpoint%3Dep-1&sslmode=no-verify', { ignored: [] }],
  ['target_session_attrs=standby', 'sslmode=no-verify', { ignored: ['target_session_attrs'] }],
])('the URL parameter ?%s is passed to the driver as ?%s', (query, passed, settings) => {
  const connectionString = `${base}?${passed}`;
  expect(parsePostgresUrlSettings(`${base}?${query}`)).toMatchObject({ connectionString, ...settings });
});

it('PGCHANNELBINDING counts unless the URL has the parameter', () => {
  onTestFinished(() => vi.unstubAllEnvs());
  const settingsWith = (value, query = '') => {
    vi.stubEnv('PGCHANNELBINDING', value);
    return parsePostgresUrlSettings(base + query);
  };

  expect(settingsWith('require')).toEqual(settingsWith('', '?channel_binding=require'));
  expect(settingsWith('require', '?channel_binding=prefer').channelBinding).toBe('prefer');
  expect(() => settingsWith('required')).toThrow('PGCHANNELBINDING must be disable, prefer or require');
});

it('dbname replaces the database', () => {
  expect(parsePostgresUrlSettings(`${base}?dbname=other`).connectionString).toMatch(/5432\/other\?/);
});

it.each(['connection_limit=0', 'timezone=utc', 'mode=x'])(
  'the URL parameter ?%s is reported as unsupported',
  (query) => {
    expect(parsePostgresUrlSettings(`${base}?${query}`)).toMatchObject({
      ignored: [query.split('=')[0]],
      poolSize: undefined,
    });
  },
);

it.each([
  ...['sslmode=on', 'sslcrl=a.crl', 'sslidentity=a.p12', 'gssencmode=require', 'require_auth=md5'],
  ...['sslMode=require', 'ssl_mode=require', 'slmode=require', 'amp;sslmode=require', 'tls=true'],
  ...['channel_binding=required', 'chanel_binding=require'],
])('the security parameter ?%s is refused', (query) => {
  const problem = `${query.split('=')[0]} cannot be enforced`;
  expect(() => parsePostgresUrlSettings(`${base}?${query}`)).toThrow(problem);
});

it.each([
  ...['search_path=b', 'currentSchema=b', 'Schema=b', 'shema=b'],
  ...['hostaddr=127.0.0.1', 'service=b', 'database=b'],
])('?%s is refused, because the tables would be elsewhere than it says', (query) => {
  const problem = `${query.split('=')[0]} is not supported, so the tables`;
  expect(() => parsePostgresUrlSettings(`${base}?${query}`)).toThrow(problem);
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
