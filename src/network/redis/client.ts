import { isIP } from 'node:net';
import { type ConnectionOptions, checkServerIdentity } from 'node:tls';
import { createClient, type RedisClientType } from 'redis';

export interface RedisClientSettings {
  /** A `redis://` or `rediss://` URL. */
  readonly url: URL;
  /** The host through which this node of a cluster was discovered. A certificate for it is valid too. */
  readonly clusterHost?: string | undefined;
  readonly connectMs: number;
  readonly commandsMax: number;
}

/** Creates a client that never reconnects. It speaks RESP2, because proxies and old servers lack HELLO. */
export function createRedisClient(settings: RedisClientSettings): RedisClientType {
  const { url, connectMs, commandsMax } = settings;
  const tls = url.protocol === 'rediss:' ? { tls: true as const, ...tlsOptionsOf(settings) } : {};
  const client = createClient({
    url: url.href,
    RESP: 2,
    disableOfflineQueue: true,
    commandsQueueMaxLength: commandsMax,
    // The connection enforces deadlines: the library's timeout covers only sending a command, not its reply.
    commandOptions: { timeout: 0 },
    socket: { reconnectStrategy: false, connectTimeout: connectMs, ...tls },
  });
  // The protocol version changes only the types of replies, and callers send raw commands.
  return client as unknown as RedisClientType;
}

/**
 * A hosted Redis or a proxy picks its certificate and its backend by the TLS server name, which Node does not
 * send by itself. An IP address is not a valid server name (RFC 6066, section 3).
 */
function tlsOptionsOf({
  url,
  clusterHost = url.hostname,
}: RedisClientSettings): Pick<ConnectionOptions, 'servername' | 'checkServerIdentity'> {
  const node = withoutBrackets(url.hostname);
  const cluster = withoutBrackets(clusterHost);
  const servername = [node, cluster].find((host) => isIP(host) === 0);
  return {
    ...(servername !== undefined && { servername }),
    checkServerIdentity: (_host, certificate) =>
      checkServerIdentity(cluster, certificate) && checkServerIdentity(node, certificate),
  };
}

const withoutBrackets = (hostname: string): string => hostname.replace(/^\[|\]$/g, '');
