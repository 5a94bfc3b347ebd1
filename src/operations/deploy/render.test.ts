import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { loadTopology, resolveTopology } from '../topology/index.ts';
import { planDeployment, processesThatMayUseSqlite, renderCompose, renderKubernetes } from './index.ts';

const root = new URL('../../../', import.meta.url);
const committed = readFileSync(new URL('compose.yaml', root), 'utf8');
const read = (text: string) => parse(text, { merge: true, maxAliasCount: -1 });
const topologyOf = (services: object) => resolveTopology({ services });
const plan = (services: object, onSqlite: string[] = []) =>
  planDeployment(topologyOf(services), 'shop', onSqlite);
const module = './orders.ts';

function objectsOf(services: object, onSqlite: string[] = []) {
  const { files, secretKeys } = renderKubernetes(plan(services, onSqlite), {
    image: 'example.com:5000/shop:1',
  });
  const all = [...files.values()].flatMap((text) => parseAllDocuments(text).map((each) => each.toJS()));
  const named = all.map((each) => [`${each.kind} ${each.metadata?.name ?? ''}`.trim(), each]);
  return { ...Object.fromEntries(named), secretKeys };
}

it('compose.yaml is the output of `holdfast render compose`', async () => {
  const { topology } = await loadTopology(fileURLToPath(new URL('holdfast.config.ts', root)));
  expect(renderCompose(planDeployment(topology, 'holdfast'), 'localhost/holdfast:dev')).toBe(committed);
});

it('every host name in compose.yaml is one of its services, on the port that the service has', () => {
  const { services } = read(committed);
  const texts = Object.values(services).flatMap(({ environment = {}, command = [], entrypoint = [] }) => [
    ...Object.values(environment),
    ...command,
    ...entrypoint,
  ]);
  const addresses = [...texts.join('\n').matchAll(/(?:^|[/@,])([a-z][\w.-]*):(\d{2,5})\b/gm)];
  expect(addresses.length).toBeGreaterThan(100);
  for (const [, host, port] of addresses) {
    const name = host.replace(/\.$/, '');
    expect(Object.keys(services)).toContain(name);
    expect(services[name].environment?.PORT ?? port).toBe(port);
  }
  for (const [name, { environment }] of Object.entries(services)) {
    expect(environment?.HOLDFAST_ADVERTISE_HOST ?? name).toBe(name);
  }
});

it('compose.yaml publishes three ports on loopback, and pins the release line of its images', () => {
  const services = Object.values(read(committed).services);
  expect(services.flatMap(({ ports = [] }) => ports)).toEqual(
    [8000, 8600, 5601].map((port) => `127.0.0.1:${port}:${port}`),
  );
  for (const { image, pull_policy } of services)
    if (!pull_policy) expect(image).toMatch(/^postgres:\d+-|:\d+\.\d+/);
});

it('no container of compose.yaml waits for the profile elk, and none is rebuilt at every start', () => {
  const { services } = read(committed);
  for (const { depends_on = {}, pull_policy } of Object.values(services)) {
    expect(Object.keys(depends_on).filter((name) => services[name].profiles)).toEqual([]);
    expect(pull_policy).not.toBe('build');
  }
});

it.each([
  ['postgres-1', [], 'initdb'],
  ['postgres-1', ['postgres-3'], 'pg_basebackup'],
  ['postgres-2', [], 'pg_basebackup'],
])('%s with an empty volume, when the volumes %j have data, runs %s', (node, others, program) => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { entrypoint, environment, volumes } = read(committed).services[node];
  for (const other of others) {
    const [, target] = volumes.find((mount) => mount.startsWith(other)).split(':');
    mkdirSync(join(folder, target, 'cluster'), { recursive: true });
  }
  const programs = `cat() { :; }; exec() { :; }
    initdb() { echo initdb; mkdir $2; }; pg_basebackup() { echo pg_basebackup; mkdir $2; }`;
  const script = entrypoint[2].replaceAll('$$', '$').replaceAll('/others', `${folder}/others`);
  const env = { ...environment, PATH: process.env.PATH, PGDATA: join(folder, 'cluster') };
  expect(String(execFileSync('bash', ['--norc', '-euc', `${programs}\n${script}`], { env }))).toBe(
    `${program}\n`,
  );
});

it.each([
  [{ instances: 2 }, ['orders'], /^2 instances of orders would share a SQLite database.*'\{postgres\}'/],
  [{ deploy: { instancesMax: 4 } }, ['orders'], /^4 instances of orders would share a SQLite database/],
  [{ instances: 2, env: { FILE: '{data}/a' } }, [], /would share the folder \{data\}/],
  [{ deploy: { volumeGiB: 1, instancesMax: 2 } }, [], /cannot be scaled/],
  [{ instances: 3, deploy: { instancesMax: 2 } }, [], /more than its instancesMax/],
])('refuses to deploy a service with the options %j', (options, onSqlite, message) => {
  expect(() => plan({ orders: { module, ...options } }, onSqlite)).toThrow(message);
});

it('refuses to deploy a registry that has only REDIS_URL, instead of giving it another Redis', () => {
  const planWith = (env) =>
    planDeployment(resolveTopology({ registry: { env }, services: { orders: { module } } }), 'shop');
  expect(() => planWith({ REDIS_URL: 'redis://mine' })).toThrow(/rename it to HOLDFAST_REGISTRY_REDIS_URL/);

  const { workloads } = planWith({ HOLDFAST_REGISTRY_REDIS_URL: 'redis://mine' });
  expect(workloads.find(({ name }) => name === 'registry').redisVariable).toBeUndefined();
});

it('checks for SQLite storage only in services that have no DATABASE_URL', () => {
  const topology = topologyOf({
    plain: { module, instances: 2 },
    engine: { module, env: { DATABASE_URL: '{postgres}' } },
    secret: { module, deploy: { secrets: ['DATABASE_URL'] } },
  });
  expect(processesThatMayUseSqlite(topology).map(({ instance }) => instance)).toEqual(['plain-1']);
});

it('refuses a service with the name of a database container', () => {
  const deployment = plan({ postgres: { module, env: { URL: '{postgres}' } } });
  expect(() => renderCompose(deployment, 'shop')).toThrow('Compose needs the name postgres-1');
});

it('writes the names of secrets, and no value from the config', () => {
  const orders = { module, env: { TOKEN: 'hunter2' }, deploy: { secrets: ['API_KEY'] } };
  const text = renderCompose(plan({ orders }), 'shop');
  expect(read(text).services['orders-1'].environment.API_KEY).toMatch(/^\$\{API_KEY:\?/);
  const objects = objectsOf({ orders });
  expect(objects.secretKeys).toEqual(['cluster-key', 'orders.API_KEY', 'redis-registry']);
  expect(text + JSON.stringify(objects)).not.toContain('hunter2');
});

it('gives state a StatefulSet, and scales only what has several stateless instances', () => {
  const objects = objectsOf(
    {
      web: { module, instances: 2 },
      cron: { module },
      notes: { module },
      store: { module, instances: 3, env: { PEERS: '{addresses}' }, deploy: { volumeGiB: 7 } },
    },
    ['notes'],
  );
  expect(objects.Kustomization.images).toEqual([
    { name: 'shop', newName: 'example.com:5000/shop', newTag: '1' },
  ]);
  expect(objects['HorizontalPodAutoscaler web'].spec).toMatchObject({ minReplicas: 2, maxReplicas: 6 });
  expect(objects['Deployment web'].spec.replicas).toBeUndefined();
  expect(objects['Deployment cron'].spec.replicas).toBe(1);
  expect(objects['HorizontalPodAutoscaler cron']).toBeUndefined();
  expect(objects['StatefulSet notes'].spec.volumeClaimTemplates).toHaveLength(1);
  expect(objects['StatefulSet store'].spec.template.spec.containers[0].env).toContainEqual({
    name: 'HOLDFAST_PEERS',
    value: 'store-0.store:8080,store-1.store:8080,store-2.store:8080',
  });
});
