import { isIP } from 'node:net';
import { createClient, type RedisClientOptions, type RedisClientType } from 'redis';

interface RedisClientSettings
  extends Pick<RedisClientOptions, 'commandsQueueMaxLength' | 'commandOptions'> {
  readonly RESP?: 2;
  readonly socket: { readonly reconnectStrategy: number | false; readonly connectTimeout?: number };
}

/** Creates a client for a `redis://` or `rediss://` URL. Its commands fail while it is not connected. */
export function createRedisClient(url: URL, settings: RedisClientSettings): RedisClientType {
  const socket = { ...settings.socket, ...tlsOptionsOf(url) };
  const client = createClient({ ...settings, url: url.href, disableOfflineQueue: true, socket });
  // The protocol version changes only the types of replies, and callers send raw commands.
  return client as unknown as RedisClientType;
}

/**
 * A hosted Redis or a proxy picks its certificate and its backend by the TLS server name, which Node does not
 * send by itself. An IP address is not a valid server name (RFC 6066, section 3).
 */
function tlsOptionsOf({ protocol, hostname }: URL): { tls: true; servername: string } | undefined {
  const isAddress = hostname.startsWith('[') || isIP(hostname) !== 0;
  return protocol === 'rediss:' && !isAddress ? { tls: true, servername: hostname } : undefined;
}
