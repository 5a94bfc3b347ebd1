import { describeError, HoldfastError } from '../../../foundation/std/index.ts';

/** The meaning of a URL for one host. */
export interface UrlSettings {
  /** The URL with only the parameters that `pg` understands. */
  readonly connectionString: string;
  readonly schema: string | undefined;
  readonly poolSize: number | undefined;
  readonly connectTimeoutMs: number | undefined;
  readonly usesChannelBinding: boolean;
  /** Whether the URL leaves it to the server to demand TLS. */
  readonly isTlsOpen: boolean;
  /** Parameters that have no effect. */
  readonly ignored: readonly string[];
}

const passed = new Set([
  ...['host', 'port', 'user', 'password', 'options', 'application_name', 'fallback_application_name'],
  ...['ssl', 'sslmode', 'sslcert', 'sslkey', 'sslrootcert', 'sslnegotiation', 'uselibpqcompat'],
  ...['lock_timeout', 'query_timeout'],
]);

/** Parameters that are interpreted here, and values that describe what Holdfast does in any case. */
const understood: Readonly<Record<string, RegExp>> = {
  schema: /./,
  dbname: /./,
  connection_limit: /./,
  connect_timeout: /./,
  sslaccept: /^strict$/,
  channel_binding: /^(disable|prefer)$/,
  target_session_attrs: /^(any|read-write|primary)$/,
  client_encoding: /^utf-?8$/i,
  gssencmode: /^(disable|prefer)$/,
  pgbouncer: /^(true|false)$/,
  statement_cache_size: /./,
  supa: /./,
};

/** Ignoring one of these would connect to another server, or with less protection than was asked for. */
const refused =
  /^(hostaddr|service|sslidentity|sslpassword|sslcrl|sslcrldir|requirepeer|require_auth|gssencmode)$/;

const sslModes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify'];

/** Interprets the parameters of libpq and Prisma. Throws `invalid_argument`, without showing the URL. */
export function settingsOf(text: string): UrlSettings {
  const url = new URL(text);
  const given = new Map(url.searchParams);
  const ignored = [...given]
    .filter(
      ([name, value]) =>
        !passed.has(name) && !(Object.hasOwn(understood, name) && understood[name]?.test(value)),
    )
    .map(([name]) => name);
  const unsupported = ignored.find((name) => refused.test(name));
  if (unsupported !== undefined) throw invalid(`${unsupported} is not supported: remove it`);
  const schema = given.get('schema') === 'public' ? undefined : given.get('schema') || undefined;
  if (schema !== undefined && given.get('pgbouncer') === 'true') {
    throw invalid(
      'schema is not supported with pgbouncer=true: set search_path on the database user instead',
    );
  }
  const kept = new Map([...given].filter(([name]) => passed.has(name)));
  translateTls(kept, given);
  if (given.get('dbname')) url.pathname = `/${given.get('dbname')}`;
  url.search = [...kept].map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&');
  const seconds = wholeNumber(given, 'connect_timeout', 0);
  return {
    connectionString: url.href,
    schema,
    poolSize: wholeNumber(given, 'connection_limit', 1),
    connectTimeoutMs: seconds === undefined ? undefined : seconds * 1_000,
    usesChannelBinding: /^(prefer|require)$/.test(given.get('channel_binding') ?? ''),
    isTlsOpen: ![...kept.keys()].some((name) => name.startsWith('ssl')) && !process.env.PGSSLMODE,
    ignored,
  };
}

function translateTls(kept: Map<string, string>, given: ReadonlyMap<string, string>): void {
  const mode = kept.get('sslmode');
  if (mode !== undefined && !sslModes.includes(mode)) {
    throw invalid(`sslmode must be one of ${sslModes.join(', ')}, not ${mode}`);
  }
  // For Prisma, `sslcert` is the certificate authority. A client certificate would come with its key.
  const authority = kept.has('sslkey') || kept.has('sslrootcert') ? undefined : kept.get('sslcert');
  if (authority !== undefined) kept.set('sslrootcert', authority).delete('sslcert');
  if (kept.get('sslrootcert') === 'system') kept.set('sslmode', 'verify-full').delete('sslrootcert');
  if (mode === undefined && given.get('sslaccept') === 'strict') kept.set('sslmode', 'verify-full');
  // Unlike libpq, Holdfast verifies in these modes. Saying so keeps that true when `pg` changes its default.
  const verifies =
    /^(allow|prefer|require|verify-ca)$/.test(mode ?? '') && kept.get('uselibpqcompat') !== 'true';
  if (verifies) kept.set('sslmode', 'verify-full');
}

function wholeNumber(given: ReadonlyMap<string, string>, name: string, least: number): number | undefined {
  const text = given.get(name);
  if (text === undefined) return undefined;
  if (/^\d{1,6}$/.test(text) && Number(text) >= least) return Number(text);
  throw invalid(`${name} must be a whole number of at least ${least}, not "${text}"`);
}

const invalid = (text: string): HoldfastError =>
  new HoldfastError('invalid_argument', `In DATABASE_URL, ${text}.`);

/** Whether the server refused a connection because it was not encrypted. */
export const demandsTls = (error: unknown): boolean =>
  error instanceof Error &&
  'severity' in error &&
  /no encryption|SSL off|(SSL|TLS).* required|connection is insecure/i.test(error.message);

/** Adds to a failure of TLS what to change in the URL. */
export function explainTls(error: unknown): unknown {
  const text = describeError(error);
  let advice: string | undefined;
  if (/does not support SSL/.test(text))
    advice = 'To connect without TLS, set sslmode=disable in DATABASE_URL';
  else if (/altnames|does not match certificate/.test(text)) {
    advice = 'To verify only the issuer, add sslmode=verify-ca&uselibpqcompat=true to DATABASE_URL';
  } else if (/certificate/.test(text) && !('severity' in Object(error))) {
    advice =
      "Add sslrootcert=<file with the provider's CA certificate> to DATABASE_URL, " +
      'or set sslmode=no-verify to encrypt without verifying the server';
  }
  return advice === undefined ? error : new Error(`${text}. ${advice}.`, { cause: error });
}
