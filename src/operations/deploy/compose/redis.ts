import { containerImages } from '../limits.ts';
import {
  bashCommand,
  type ComposeFragment,
  type ComposeService,
  dependsOn,
  healthcheck,
  secretsVolume,
  unprivilegedContainerSettings,
} from './container.ts';

export const redisClusterNodes = [1, 2, 3, 4, 5, 6].map((number) => `redis-${number}`);
export const registryRedisNodeName = 'registry-redis';

/**
 * Returns the name of the password secret. The registry's Redis has its own, because write access to it
 * allows registering as any service.
 */
export const redisSecretName = (nodes: readonly string[]): string =>
  nodes.includes(registryRedisNodeName) ? 'registry-redis-password' : 'redis-password';

export const redisUrls = (nodes: readonly string[]): string =>
  nodes.map((name) => `redis://:{secret:${redisSecretName(nodes)}}@${name}:6379`).join();

/** The settings come on standard input, which keeps the password out of the process list. */
const serve = (settings: readonly string[]): string => `exec redis-server - <<CONF
bind $HOST
dir /data
requirepass $(cat /secrets/*redis-password)
masterauth $(cat /secrets/*redis-password)
save ""
${settings.join('\n')}
CONF
`;

/**
 * Each node writes the state file of an already formed cluster, which avoids a creation step that could be
 * interrupted. Redis stores its peers by IP address, and Compose does not keep addresses stable, so every
 * start resolves them again.
 */
const clusterNode = `
cd /data
slots=(- 0-5460 5461-10922 10923-16383)
if [ ! -f nodes.conf ]; then
  for n in 1 2 3 4 5 6; do
    until getent ahostsv4 redis-$n > /dev/null; do sleep 1; done
    shard=$(( (n - 1) % 3 + 1 )) me=
    if [ "$NODE" = redis-$n ]; then me=myself,; fi
    if [ $n = $shard ]; then role="master - 0 0 $n connected \${slots[n]}"
    else role="slave $(printf %040d $shard) 0 0 $shard connected"; fi
    echo "$(printf %040d $n) :6379@16379 $me$role"
  done > nodes.new
  echo 'vars currentEpoch 3 lastVoteEpoch 0' >> nodes.new
  mv nodes.new nodes.conf
fi
for n in 1 2 3 4 5 6; do
  read -r ip _ < <(getent ahostsv4 redis-$n) || continue
  sed -i -E "/^$(printf %040d $n) /{s/ [^ @]*@[0-9]+/ $ip:6379@16379/;s/,noaddr//}" nodes.conf
done
${serve([
  'bind-source-addr $HOST',
  'maxmemory 128mb',
  'maxmemory-policy allkeys-lru',
  'repl-diskless-sync-delay 0',
  'cluster-enabled yes',
  'cluster-node-timeout 2000',
  'cluster-require-full-coverage no',
  'cluster-replica-validity-factor 0',
])}`;

const cli = 'export REDISCLI_AUTH=$(cat /secrets/*redis-password)\nredis-cli -h "$HOST"';

const server = (script: string, check: string): object => ({
  image: containerImages.redis,
  user: 'redis',
  ...unprivilegedContainerSettings(),
  entrypoint: bashCommand(script),
  healthcheck: healthcheck(`${cli} ${check}\n`),
  depends_on: dependsOn('completed_successfully', ['secrets']),
});

const own = (name: string, owner: string): ComposeService => ({
  environment: { HOST: '0.0.0.0', NODE: name },
  volumes: [`${name}:/data`, secretsVolume(owner)],
});

/** A Redis Cluster for caches: three primaries with one replica each. */
export function redisClusterComposeFragment(): ComposeFragment {
  const shared = server(clusterNode, 'cluster info | grep -q cluster_state:ok');
  return {
    fragments: { 'x-redis': shared },
    containers: Object.fromEntries(
      redisClusterNodes.map((name) => [name, { '<<': shared, ...own(name, 'redis.cluster') }]),
    ),
    secrets: { 'redis.cluster': [redisSecretName(redisClusterNodes)] },
  };
}

/** Returns the registry's own Redis container, because it needs a single server that never evicts keys. */
export function registryRedisComposeFragment(): ComposeFragment {
  const settings = server(serve(['appendonly yes']), 'ping | grep -q PONG');
  return {
    fragments: {},
    containers: {
      [registryRedisNodeName]: { ...settings, ...own(registryRedisNodeName, 'redis.registry') },
    },
    secrets: { 'redis.registry': [redisSecretName([registryRedisNodeName])] },
  };
}
