import type { Clock } from '../../../foundation/host/index.ts';
import { HashRing, HoldfastError, must } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import { hashSlot, redisClusterSlotCount } from './hash-slot.ts';
import { RedisNode } from './redis-node.ts';
import type { Shard } from './shard.ts';
import { setPauseTolerantTimeout, UnresponsiveNodeGuard } from './stall-guard.ts';

/** The reply to CLUSTER SLOTS: ranges of slots, each with its primary and then its replicas. */
type SlotRanges = readonly [first: number, last: number, ...nodes: [host: string | null, port: number][]][];

/**
 * Redis as a shard. Independent servers share the keys by a hash ring. If the servers belong to a Redis
 * Cluster, they are only seeds, and its slot map routes the keys.
 *
 * Routing is done here because the cluster client of `redis` reloads the map only after a redirect or a
 * closed connection, and a primary that hangs causes neither.
 */
export class RedisShard implements Shard {
  readonly #prefix: string;
  readonly #clock: Clock;
  /** Discovered nodes take their scheme and credentials from this URL. */
  readonly #template: URL;
  readonly #seeds = new Set<string>();
  readonly #nodes = new Map<string, RedisNode>();
  readonly #ring = new HashRing();
  /** The primary of each slot. It stays empty for independent servers. */
  #owners: (RedisNode | undefined)[] = [];
  #refreshAtMs = Number.NEGATIVE_INFINITY;
  #refreshes = 0;
  #isClosed = false;

  /** Waits briefly for the connections, and succeeds without them. Throws `invalid_argument` for bad URLs. */
  static async open(urls: readonly string[], prefix: string, clock: Clock): Promise<RedisShard> {
    if (urls.length === 0 || urls.length > limits.redisUrlsMax || !urls.every(isRedisUrl)) {
      // The message omits the value, which may contain a password.
      const text =
        `A cache takes up to ${limits.redisUrlsMax} URLs like redis://host:6379, separated by commas. ` +
        'A path must be the number of a database, and a % in a password is written %25.';
      throw new HoldfastError('invalid_argument', text);
    }
    const shard = new RedisShard(urls, prefix, clock);
    const attempted = () => Promise.all([...shard.#nodes.values()].map((node) => node.attempted));
    const connect = async (): Promise<void> => {
      await attempted();
      await Promise.any([...shard.#nodes.values()].map((node) => shard.#loadSlots(node)));
      await attempted();
    };
    await new UnresponsiveNodeGuard('Redis', clock, limits.redisOpenMsMax).run(connect).catch(() => {});
    return shard;
  }

  private constructor(urls: readonly string[], prefix: string, clock: Clock) {
    this.#prefix = prefix;
    this.#clock = clock;
    this.#template = new URL(must(urls[0], 'a URL'));
    for (const url of urls) this.#seeds.add(this.#node(new URL(url)).name);
    this.#ring.set(new Map([...this.#seeds].map((name) => [name, 1])));
  }

  async get(key: string): Promise<string | undefined> {
    return ((await this.#send(key, ['GET', this.#prefix + key])) as string | null) ?? undefined;
  }

  async set(key: string, text: string, ttlMs: number): Promise<void> {
    await this.#send(key, ['SET', this.#prefix + key, text, 'PX', String(ttlMs)]);
  }

  close(): void {
    this.#isClosed = true;
    for (const node of this.#nodes.values()) node.close();
  }

  async #send(key: string, command: string[]): Promise<unknown> {
    let node = this.#route(key);
    let commands = [command];
    // A redirect shares the timeout of the first attempt.
    const late = Promise.withResolvers<never>();
    const timer = setPauseTolerantTimeout(this.#clock, limits.redisTimeoutMs, () => {
      late.reject(new HoldfastError('deadline_exceeded', `Redis at ${node.name} did not respond in time.`));
    });
    try {
      for (let redirects = 0; ; redirects++) {
        try {
          return await Promise.race([node.send(...commands), late.promise]);
        } catch (error) {
          const [, kind, slot, host, port] =
            /^(MOVED|ASK) (\d+) (.*):(\d+)$/.exec((error as Error).message) ?? [];
          if (kind !== 'ASK') this.#refresh();
          if (kind === undefined || redirects === limits.redirectsMax || this.#isClosed) throw error;
          node = this.#nodeAt(host, Number(port), node);
          // MOVED is permanent. ASK holds for this command only, while the slot migrates.
          if (kind === 'MOVED') this.#owners[Number(slot)] = node;
          commands = kind === 'ASK' ? [['ASKING'], command] : [command];
        }
      }
    } finally {
      timer.cancel();
    }
  }

  #route(key: string): RedisNode {
    const owner = this.#owners.length === 0 ? undefined : this.#owners[hashSlot(this.#prefix + key)];
    if (owner !== undefined) return owner;
    const [name = ''] = this.#ring.from(key);
    return must(this.#nodes.get(name), 'a seed');
  }

  /** Reloads the slot map in the background, from each node in turn, since any of them may be down. */
  #refresh(): void {
    if (this.#clock.nowMs() < this.#refreshAtMs) return;
    this.#refreshAtMs = this.#clock.nowMs() + limits.slotsRefreshMs;
    const nodes = [...this.#nodes.values()];
    this.#loadSlots(must(nodes[this.#refreshes++ % nodes.length], 'a node')).catch(() => {});
  }

  /** Rejects if the node is down or is not part of a cluster. */
  async #loadSlots(from: RedisNode): Promise<void> {
    const ranges = (await from.sendPatiently(['CLUSTER', 'SLOTS'])) as SlotRanges;
    if (this.#isClosed || ranges.length === 0) return;
    const members = new Set<RedisNode>();
    this.#owners = new Array(redisClusterSlotCount);
    for (const [first, last, ...addresses] of ranges) {
      const nodes = addresses.map(([host, port]) => this.#nodeAt(host, port, from));
      for (const node of nodes) members.add(node);
      this.#owners.fill(nodes[0], first, last + 1);
    }
    for (const [name, node] of this.#nodes) {
      if (members.has(node) || this.#seeds.has(name)) continue;
      node.close();
      this.#nodes.delete(name);
    }
  }

  /** Redis omits the host when it is that of the node that responds. */
  #nodeAt(host: string | null | undefined, port: number, from: RedisNode): RedisNode {
    const url = new URL(this.#template);
    if (host) url.hostname = host.includes(':') ? `[${host}]` : host;
    else url.hostname = new URL(`redis://${from.name}`).hostname;
    url.port = String(port);
    return this.#node(url, this.#template.hostname);
  }

  #node(url: URL, clusterHost?: string): RedisNode {
    const node = this.#nodes.get(url.host + url.pathname) ?? new RedisNode(url, this.#clock, clusterHost);
    this.#nodes.set(node.name, node);
    return node;
  }
}

function isRedisUrl(text: string): boolean {
  try {
    const { protocol, host, pathname, username, password } = new URL(text);
    decodeURIComponent(`${username}:${password}`);
    return ['redis:', 'rediss:'].includes(protocol) && host !== '' && /^\/?\d*$/.test(pathname);
  } catch {
    return false;
  }
}
