import { MemoryShard, type Shard } from 'holdfast/cache';
import { openDatabase } from 'holdfast/database';
import { nodeHost } from 'holdfast/host/node';
import { defineService, type RunningService, startService } from 'holdfast/service';
import { freePort } from 'holdfast/service/testing';
import { createLogger } from '../../../../../src/foundation/telemetry/index.ts';
import { MessageRepository } from '../../messages.ts';
import { ChatPeerLinks } from '../../peers.ts';
import { PresenceTracker } from '../../presence.ts';
import { ChatRoomRegistry } from '../../rooms.ts';
import type { CacheShardFixture } from './acceptance.ts';

const host = nodeHost({ faultsAllowed: false });
const log = createLogger({ format: 'text', level: 'fatal', service: 'chat' });

interface Running {
  readonly service: RunningService;
  readonly peers: ChatPeerLinks;
}

/** Starts only the peer links of a chat instance. */
async function start(address: string, addresses: readonly string[], ownShard: Shard): Promise<Running> {
  const database = await openDatabase({ file: ':memory:' }, { host });
  const made = Promise.withResolvers<ChatPeerLinks>();
  const definition = defineService({
    name: 'chat',
    http(app, context) {
      const rooms = new ChatRoomRegistry(new MessageRepository(database, host.clock), context);
      const presence = new PresenceTracker(rooms);
      const peers = new ChatPeerLinks({ address, addresses }, { rooms, presence, ownShard }, context);
      made.resolve(peers);
      app.addHook('onClose', async () => {
        rooms.close();
        await peers.close();
        await database.destroy();
      });
    },
  });
  const env = { HOLDFAST_REGISTRY: 'none', CLUSTER_KEY: 'test', PORT: address.split(':')[1] };
  return { service: await startService(definition, { host, log, env }), peers: await made.promise };
}

/**
 * Starts cache shards in the memory of chat instances. The last shard keeps its entries while it is
 * disconnected.
 */
export async function startInMemoryCacheShards(): Promise<CacheShardFixture> {
  const ports = [await freePort(), await freePort(), await freePort()];
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  const [first, second, third] = addresses as [string, string, string];
  const memory = new MemoryShard(host.clock);
  let isSilent = false;
  const lastShard: Shard = {
    get: (key) => (isSilent ? new Promise(() => {}) : memory.get(key)),
    set: (key, text, ttlMs) => memory.set(key, text, ttlMs),
  };
  const startThird = () => start(third, addresses, lastShard);
  const running = [
    await start(first, addresses, new MemoryShard(host.clock)),
    await start(second, addresses, new MemoryShard(host.clock)),
  ] as const;
  let last = await startThird();
  return {
    places: [{ shards: running[0].peers.shards }, { shards: running[1].peers.shards }],
    inLast: (id) => memory.get(String(id)),
    // Wait until the last instance's port is free again.
    takeAway: () => last.service.drain(5_000),
    async bringBack() {
      last = await startThird();
    },
    silence() {
      isSilent = true;
    },
    async stop() {
      await Promise.all([...running, last].map(({ service }) => service.drain(100)));
    },
  };
}
