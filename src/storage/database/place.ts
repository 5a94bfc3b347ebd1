import { join } from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';

/** Where a database is: a PostgreSQL URL, which may list several hosts, or a SQLite file. */
export type DatabasePlace = { readonly url: string } | { readonly file: string };

/** The SQLite file name for a database that lives and ends with its process. */
export const sqliteInMemoryPath = ':memory:';

/**
 * Returns the database location that the environment gives a service: `DATABASE_URL`, else `DATABASE_FILE`,
 * else `<service>.sqlite` in the folder that its instances share. Throws `invalid_argument` for a malformed
 * URL.
 */
export function databasePlace(
  service: string,
  variables: Readonly<Record<string, string | undefined>>,
): DatabasePlace {
  const read = (name: string): string | undefined => variables[name]?.trim() || undefined;
  const url = read('DATABASE_URL');
  if (url !== undefined) {
    splitMultiHostPostgresUrl(url);
    return { url };
  }
  const own = read('HOLDFAST_DATA') ?? read('DATA_DIR');
  if (own === sqliteInMemoryPath) return { file: sqliteInMemoryPath };
  const folder = read('HOLDFAST_SERVICE_DATA') ?? own ?? join('.holdfast', 'data', service);
  return { file: read('DATABASE_FILE') ?? join(folder, `${service}.sqlite`) };
}

export interface ServerAddress {
  /** `host:port`, without credentials. */
  readonly name: string;
  readonly url: string;
}

/** Splits a URL with a list of hosts, as libpq accepts it, into one URL for each host. */
export function splitMultiHostPostgresUrl(url: string): readonly ServerAddress[] {
  const [, start, list, rest] = /^(postgres(?:ql)?:\/\/(?:[^/?#]*@)?)([^/?#]*)(.*)$/.exec(url) ?? [];
  const hosts = [...new Set(list?.split(','))];
  if (hosts.length === 0 || hosts.length > limits.serversMax) throw malformed();
  return hosts.map((host) => {
    const one = `${start}${host}${rest}`;
    const parsed = URL.parse(one);
    if (parsed === null || (host === '' && hosts.length > 1)) throw malformed();
    const hostOption = parsed.searchParams.get('host');
    const portOption = parsed.searchParams.get('port');
    // These options override the hosts, so they cannot be combined with a list.
    const options = `${hostOption ?? ''}${portOption ?? ''}`;
    const isAmbiguous = options !== '' && hosts.length > 1;
    if (options.includes(',') || isAmbiguous) throw malformed();
    const name = `${hostOption ?? (parsed.hostname || 'localhost')}:${portOption ?? (parsed.port || 5432)}`;
    return { name, url: one };
  });
}

/** The message omits the value, which may contain a password. */
function malformed(): HoldfastError {
  const text =
    'DATABASE_URL must be like postgres://user:password@host:5432/name, ' +
    `with up to ${limits.serversMax} of host:port separated by commas.`;
  return new HoldfastError('invalid_argument', text);
}
