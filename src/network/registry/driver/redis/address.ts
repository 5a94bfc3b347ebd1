import { HoldfastError } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';

/** @internal The address of a Redis server, and the prefix of the registry's keys there. */
export interface RedisAddress {
  /** The URL as given. It may contain a password: never log it. */
  readonly url: string;
  /** The host, port and database, for messages. */
  readonly shown: string;
  /** The prefix of every key. */
  readonly prefix: string;
}

const variable = 'HOLDFAST_REGISTRY_REDIS_URL';

export const defaultRedisKeyPrefix = 'holdfast:registry:';

/** Throws `invalid_argument` with one sentence when the URL or the prefix is wrong. */
export function redisAddress(url: string, prefix: string = defaultRedisKeyPrefix): RedisAddress {
  const parsed = URL.parse(url);
  const isRedis = parsed?.protocol === 'redis:' || parsed?.protocol === 'rediss:';
  if (parsed === null || !isRedis || parsed.hostname === '' || !/^\/?(\d{1,5})?$/.test(parsed.pathname)) {
    // The URL may contain a password, so the message does not repeat it.
    const form = 'redis://127.0.0.1:6379, redis://user:password@host:6379/0 or rediss://... for TLS';
    throw new HoldfastError('invalid_argument', `${variable} must be an address such as ${form}.`);
  }
  if (!isDecodable(parsed.username) || !isDecodable(parsed.password)) {
    const text = `${variable} must have % in its user and password written as %25.`;
    throw new HoldfastError('invalid_argument', text);
  }
  if (!/^[\x21-\x7e]+$/.test(prefix) || prefix.length > limits.storePrefixCharsMax) {
    const bound = `at most ${limits.storePrefixCharsMax} characters`;
    const text = `HOLDFAST_REDIS_PREFIX must be printable ASCII without spaces, ${bound}.`;
    throw new HoldfastError('invalid_argument', text);
  }
  const database = parsed.pathname.replace('/', '');
  const where = `${parsed.hostname}:${parsed.port === '' ? '6379' : parsed.port}`;
  return { url, prefix, shown: database === '' ? where : `${where}/${database}` };
}

function isDecodable(text: string): boolean {
  try {
    decodeURIComponent(text);
    return true;
  } catch {
    return false;
  }
}
