import { RedisServer } from 'holdfast/registry/testing';
import { userCacheAcceptance } from './testing/acceptance.ts';

userCacheAcceptance('independent Redis nodes', async () => {
  // The last node persists its entries across a restart.
  const persistent = ['--appendonly', 'yes', '--appendfsync', 'always'];
  const servers = await Promise.all([[], [], persistent].map((options) => RedisServer.start(options)));
  const last = servers[2] as RedisServer;
  const place = { redis: servers.map(({ url }) => url) };
  return {
    places: [place, place],
    inLast: (id) => last.command('GET', `holdfast:barbershop:user:${id}`),
    takeAway: () => last.kill(),
    bringBack: () => last.start(),
    silence: () => last.pause(),
    async stop() {
      await Promise.all(servers.map((server) => server.close()));
    },
  };
});
