import { describeError, HoldfastError, nearest } from '../../../foundation/std/index.ts';

/** The connection settings parsed from a single-host URL. */
export interface PostgresUrlSettings {
  /** The URL with only the parameters that `pg` understands. */
  readonly connectionString: string;
  readonly schema: string | undefined;
  readonly poolSize: number | undefined;
  readonly connectTimeoutMs: number | undefined;
  readonly channelBinding: 'disable' | 'prefer' | 'require';
  /** Whether named prepared statements may be used. */
  readonly mayPrepare: boolean;
  /** Whether the URL leaves TLS unspecified. It is then preferred, and the server is not verified. */
  readonly isTlsOpen: boolean;
  /** The connection string to fall back to if the server offers no TLS, if the URL allows that. */
  readonly plaintextString: string | undefined;
  /** Parameters that have no effect. */
  readonly ignored: readonly string[];
}

const passed = new Set([
  ...['host', 'port', 'user', 'password', 'options', 'application_name', 'fallback_application_name'],
  ...['ssl', 'sslcert', 'sslkey', 'sslrootcert', 'sslnegotiation', 'uselibpqcompat'],
  ...['lock_timeout', 'query_timeout'],
]);

/** Parameters that are interpreted here, and values that describe what Holdfast does in any case. */
const understood: Readonly<Record<string, RegExp>> = {
  schema: /./,
  dbname: /./,
  connection_limit: /^[1-9]\d{0,5}$/,
  connect_timeout: /^\d{1,6}$/,
  sslmode: /^(disable|allow|prefer|require|verify-ca|verify-full|no-verify)$/,
  sslaccept: /^(strict|accept_invalid_certs)$/,
  sslcompression: /^0$/,
  sslsni: /^1$/,
  ssl_min_protocol_version: /^TLSv1(\.[12])?$/,
  channel_binding: /^(disable|prefer|require)$/,
  target_session_attrs: /^(any|read-write|primary)$/,
  client_encoding: /^utf-?8$/i,
  gssencmode: /^(disable|prefer)$/,
  pgbouncer: /^(true|false)$/,
  statement_cache_size: /./,
  supa: /./,
};

/** Interprets the parameters of libpq and Prisma. Throws `invalid_argument`, without showing the URL. */
export function parsePostgresUrlSettings(text: string, ignoresSchema = false): PostgresUrlSettings {
  const url = new URL(text);
  const given = new Map([...url.searchParams].filter(([, value]) => value !== ''));
  const isUnderstood = (name: string): boolean =>
    Object.hasOwn(understood, name) && understood[name]?.test(given.get(name) ?? '') === true;
  const numberOf = (name: string) => (isUnderstood(name) ? Number(given.get(name)) : undefined);
  const schema = ignoresSchema ? undefined : schemaFromUrl(text);

  const ignored = [...given.keys()].filter((name) => !passed.has(name) && !isUnderstood(name));
  const unenforced = ignored.find(isAboutSecurity);
  if (unenforced !== undefined) {
    const text = `In DATABASE_URL, ${unenforced} cannot be enforced as written: correct it, or remove it.`;
    throw new HoldfastError('invalid_argument', text);
  }

  const misleading = ignored.find(isAboutPlace);
  if (misleading !== undefined) {
    const text =
      `In DATABASE_URL, ${misleading} is not supported, so the tables would not be where it says. ` +
      'Remove it to keep using the present tables. To choose others, write host, dbname or schema.';
    throw new HoldfastError('invalid_argument', text);
  }

  const kept = new Map([...given].filter(([name]) => passed.has(name) || name === 'sslmode'));
  const host = given.get('host') ?? url.hostname;
  const channelBinding = channelBindingOf(given);
  const isTlsOpen = leavesTlsOpen(kept, given, host);
  // Only without `uselibpqcompat` does `pg` know this mode.
  if (isTlsOpen) kept.set('sslmode', 'no-verify').delete('uselibpqcompat');
  const mayBePlaintext = (translateTls(kept, given, host) || isTlsOpen) && channelBinding !== 'require';

  if (given.has('dbname')) url.pathname = `/${given.get('dbname')}`;
  const withParameters = (parameters: ReadonlyMap<string, string>): string => {
    url.search = [...parameters].map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&');
    return url.href;
  };
  const seconds = numberOf('connect_timeout');
  return {
    connectionString: withParameters(kept),
    plaintextString: mayBePlaintext ? withParameters(new Map(kept).set('sslmode', 'disable')) : undefined,
    schema,
    poolSize: numberOf('connection_limit'),
    connectTimeoutMs: seconds === undefined ? undefined : seconds * 1_000,
    channelBinding,
    mayPrepare: given.get('pgbouncer') !== 'true' && given.get('statement_cache_size') !== '0',
    isTlsOpen,
    ignored,
  };
}

/** As in libpq, the URL's parameter overrides the variable. */
function channelBindingOf(given: Parameters): PostgresUrlSettings['channelBinding'] {
  const value = given.get('channel_binding') ?? (process.env.PGCHANNELBINDING || 'disable');
  if (value === 'disable' || value === 'prefer' || value === 'require') return value;

  const text = `PGCHANNELBINDING must be disable, prefer or require, not ${JSON.stringify(value)}.`;
  throw new HoldfastError('invalid_argument', text);
}

const securityWords = ['ssl', 'tls', 'gss', 'krb', 'require', 'channel', 'encrypt'];

/** Whether a parameter asks for protection, also if it is misspelled. */
function isAboutSecurity(name: string): boolean {
  const word = name.toLowerCase();
  const isMisspelled = nearest(word, ['sslmode', 'sslrootcert', 'channel_binding']) !== undefined;
  return isMisspelled || securityWords.some((each) => word.includes(each));
}

/** How libpq, JDBC and other drivers select a server, a database or a schema. */
const placeParameters = ['hostaddr', 'service', 'database', 'search_path', 'currentSchema', 'schema'];

/** Whether a parameter says where the tables are, also if it is misspelled. Tenants may differ only in it. */
const isAboutPlace = (name: string): boolean => nearest(name, placeParameters) !== undefined;

type Parameters = ReadonlyMap<string, string>;

/** A Unix socket has no TLS. */
function leavesTlsOpen(kept: Parameters, given: Parameters, host: string): boolean {
  const isSocket = /^(\/|%2f)/i.test(host || (process.env.PGHOST ?? ''));
  const isSpecified = ['ssl', 'sslmode', 'sslcert', 'sslkey', 'sslrootcert'].some((name) => kept.has(name));
  return !isSocket && !isSpecified && given.get('sslaccept') !== 'strict' && !process.env.PGSSLMODE;
}

/** Returns the schema that a URL with any number of hosts names. */
export function schemaParameterOf(url: string): string | undefined {
  return new URLSearchParams(/\?[^#]*/.exec(url)?.[0]).get('schema') || undefined;
}

/** Returns the schema that replaces the connection's search path, which `public` does not. */
export function schemaFromUrl(url: string): string | undefined {
  const schema = schemaParameterOf(url);
  return schema === 'public' ? undefined : schema;
}

/**
 * Translates the URL's TLS parameters for `pg`. Returns whether an unencrypted connection is allowed if the
 * server offers no TLS.
 */
function translateTls(
  kept: Map<string, string>,
  given: ReadonlyMap<string, string>,
  host: string,
): boolean {
  // In a Prisma URL, `sslcert` names the CA certificate. If it named a client certificate, the URL would also
  // have `sslkey`.
  const authority = kept.has('sslkey') || kept.has('sslrootcert') ? undefined : kept.get('sslcert');
  if (authority !== undefined) kept.set('sslrootcert', authority).delete('sslcert');
  if (kept.get('sslrootcert') === 'system') kept.set('sslmode', 'verify-full').delete('sslrootcert');
  const mode = kept.get('sslmode') ?? (given.get('sslaccept') === 'strict' ? 'prefer' : undefined);
  if (mode === undefined || mode === 'disable' || mode === 'no-verify') return false;
  // Unlike libpq, Holdfast verifies the certificate in these modes. Setting that explicitly keeps it so if
  // `pg` changes its default.
  const isLikeLibpq = kept.get('uselibpqcompat') === 'true' && kept.has('sslmode');
  if (!isLikeLibpq) kept.set('sslmode', 'verify-full');
  // Across a network, an attacker could bypass certificate verification by claiming that there is no TLS.
  const isLocal = /^(localhost|127(\.\d+){3}|\[?::1\]?|(\/|%2f).*|)$/i.test(host);
  return (mode === 'prefer' || mode === 'allow') && (isLikeLibpq || isLocal);
}

/** Whether the server refused a connection because it was not encrypted. */
export const isTlsRequiredError = (error: unknown): boolean =>
  error instanceof Error &&
  'severity' in error &&
  /no encryption|SSL off|(SSL|TLS).* required|connection is insecure/i.test(error.message);

export const isTlsUnsupportedError = (error: unknown): boolean =>
  /does not support SSL/.test(describeError(error));

/** Whether the server has TLS, but not for this client, for example because of a `hostnossl` rule. */
export const isTlsRefusedError = (error: unknown): boolean =>
  error instanceof Error && /pg_hba\.conf.*SSL (encryption|on)|SSL routines/.test(error.message);

/** Extends a TLS error with advice on what to change in the URL. */
export function explainTlsError(error: unknown): unknown {
  const text = describeError(error);
  let advice: string | undefined;
  if (isTlsUnsupportedError(error)) advice = 'To connect without TLS, set sslmode=disable in DATABASE_URL';
  else if (/altnames|does not match certificate/.test(text)) {
    advice = 'To verify only the issuer, add sslmode=verify-ca&uselibpqcompat=true to DATABASE_URL';
  } else if (/certificate/.test(text) && !('severity' in Object(error))) {
    advice =
      "Add sslrootcert=<file with the provider's CA certificate> to DATABASE_URL, " +
      'or set sslmode=no-verify to encrypt without verifying the server';
  }
  return advice === undefined ? error : new Error(`${text}. ${advice}.`, { cause: error });
}
