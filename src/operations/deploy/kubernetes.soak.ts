// The repository's manifests, with mutual TLS, on a real control plane; then its pods under `podman kube
// play`. Needs etcd, kubectl, the three control plane programs, podman, PostgreSQL and Redis.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { holdfastBin, nodeOutput } from '../../application/service/testing/index.ts';
import { RedisServer } from '../../network/registry/testing/index.ts';
import { PostgresCluster } from '../../storage/database/testing/postgres/index.ts';
import { KubernetesControlPlane } from './testing/control-plane.ts';
import { Podman, repositoryRoot, runProgram } from './testing/podman.ts';
import { ExampleSystemsClient, longPollOptions } from './testing/visit.ts';

// biome-ignore lint/suspicious/noExplicitAny: Kubernetes objects
type Item = any;

const plane = new KubernetesControlPlane();
const holdfast = (...args: string[]) => nodeOutput([holdfastBin, ...args], { cwd: repositoryRoot });
const kubectl = (...args: string[]) => plane.kubectl(['-n', 'holdfast', ...args]);
const get = async (kinds: string): Promise<Item[]> =>
  JSON.parse(await kubectl('get', kinds, '-o=json')).items;
const apply = (items: object[], ...flags: string[]) =>
  plane.kubectl(['apply', '--server-side', '-f-', ...flags], { apiVersion: 'v1', kind: 'List', items });
const byName = (items: Item[], pick: (item: Item) => unknown) =>
  Object.fromEntries(items.map((item) => [item.metadata.name, pick(item)]));
const range = (length: number) => Array.from({ length }, (_, index) => index);

beforeAll(() => plane.start(), 120_000);
afterAll(() => plane.stop());

it('passes server-side validation and the restricted profile, with and without mutual TLS', async () => {
  // The second set of flags is a dry run: without a kubelet, a rollout would never finish.
  for (const flags of [
    ['--tls=holdfast-tls'],
    ['--ingress=nginx', '--proxies=10.0.0.0/24', '--host=a.test'],
  ]) {
    const out = mkdtempSync(join(plane.folder, 'manifests-'));
    await holdfast('render', 'kubernetes', `--out=${out}`, ...flags);
    const mode = `--dry-run=${flags.length === 1 ? 'none' : 'server'}`;
    await kubectl('apply', '-k', out, mode, '--server-side', '--validate=strict', '--warnings-as-errors');
  }
  // The definitions of a PodMonitor and an HTTPRoute are not installed, so only the policies are sent.
  const policies = join(plane.folder, 'policies');
  await holdfast(
    'render',
    'kubernetes',
    `--out=${policies}`,
    '--route=a/b',
    '--proxies=a',
    '--prometheus=c',
  );
  await kubectl(
    'apply',
    '-f',
    join(policies, 'namespace.yaml'),
    '--dry-run=server',
    '--server-side',
    '--validate=strict',
  );
  await expect.poll(() => get('serviceaccounts'), longPollOptions).toHaveLength(1);
  await expect(kubectl('run', 'plain', '--image=plain')).rejects.toThrow(
    'violates PodSecurity "restricted',
  );
});

it('reconciles: replicas, spread, volumes, endpoints and disruption budgets', async () => {
  const nodes = range(3).map((index) => ({
    ...{ apiVersion: 'v1', kind: 'Node' },
    metadata: {
      name: `node-${index}`,
      labels: { 'kubernetes.io/hostname': `node-${index}`, 'topology.kubernetes.io/zone': `zone-${index}` },
    },
    status: { allocatable: { cpu: '8', memory: '32Gi', pods: '99' } },
  }));
  await plane.kubectl(['create', '-f-'], { apiVersion: 'v1', kind: 'List', items: nodes });
  const disk = {
    capacity: { storage: '10Gi' },
    accessModes: ['ReadWriteOnce'],
    hostPath: { path: '/none' },
  };
  await apply(
    range(12).map((n) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: `v${n}` },
      spec: disk,
    })),
  );
  const ready = async () => {
    const waiting = (await get('pods')).filter(({ spec, status }) => spec.nodeName && !status.podIP);
    for (const { metadata } of waiting) {
      const podIP = `10.1.0.${++podCount}`;
      const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: '2020-01-01T00:00:00Z' }];
      const patch = JSON.stringify({
        status: { phase: 'Running', podIP, podIPs: [{ ip: podIP }], conditions },
      });
      await kubectl('patch', 'pod', metadata.name, '--subresource=status', '-p', patch);
    }
    return byName(await get('deployments,statefulsets'), ({ status }) => status.availableReplicas ?? 0);
  };
  let podCount = 0;
  // The autoscalers bring their Deployments up to `instances`.
  const counts = { chat: 3, authen: 2, booking: 2, 'echo-a': 2, gateway: 2, registry: 2, kvs: 3 };
  await expect
    .poll(ready, { timeout: 180_000, interval: 2_000 })
    .toSatisfy((found: Item) =>
      Object.entries({ ...found, ...counts }).every(([k, n]) => n && found[k] === n),
    );
  const replicas = (await get('pods')).filter(({ metadata }) => metadata.name.startsWith('kvs-'));
  expect(new Set(replicas.map(({ spec }) => spec.nodeName)).size).toBe(3);
  const names = async () => (await get('endpointslices')).flatMap(({ endpoints }) => endpoints ?? []);
  await expect.poll(names, longPollOptions).toContainEqual(expect.objectContaining({ hostname: 'kvs-2' }));
  const allowed = async () => byName(await get('pdb'), ({ status }) => status.disruptionsAllowed);
  await expect
    .poll(allowed, longPollOptions)
    .toMatchObject({ kvs: 1, 'toystore-order': 1, chat: 1, gateway: 1 });
});

it('runs those pods under podman kube play, with mutual TLS, and follows a replica that moves', async () => {
  const podman = new Podman();
  await podman.build(repositoryRoot, 'localhost/holdfast:dev');
  const [postgres, redis] = [await PostgresCluster.start({ replicas: 0 }), await RedisServer.start()];
  const pods = await get('pods');
  const folder = mkdtempSync(join(podman.folder, 'node-'));
  onTestFinished(async () => {
    await Promise.all([postgres.remove(), redis.close()]);
    rmSync(folder, { recursive: true });
  });
  onTestFinished(async () => {
    // podman 4.3 fails if a container exits just as it sends SIGKILL, so the timeout is far above a drain.
    const containers = pods.map(({ metadata, spec }) => `${metadata.name}-${spec.containers[0].name}`);
    await podman.run('stop', '-i', '-t', '60', ...containers);
    await podman.run('pod', 'rm', '-fi', ...pods.map(({ metadata }) => metadata.name));
    const claims = JSON.stringify(pods).match(/(?<="claimName":")[^"]+/g) ?? [];
    await podman.run('volume', 'rm', '-f', ...claims);
  }, 300_000);
  const secrets: Record<string, string> = { 'cluster-key': crypto.randomUUID() };
  for (const key of ['redis-registry', 'redis-cache']) secrets[key] = redis.url;
  for (const [key, name] of JSON.stringify(pods).matchAll(/postgres-([\w-]+)/g)) {
    if (secrets[key] === undefined) await postgres.servers[0]?.ask(`CREATE DATABASE "${name}"`);
    secrets[key] = postgres.place.url.replace(/\/\w*$/, `/${name}`);
  }
  await holdfast('certs', `--out=${folder}`);
  await runProgram('chmod', ['-R', 'a+rX', folder]);
  const addresses = byName(pods, (pod) => pod.status.podIP.replace('10.1.0.', '127.26.9.'));
  const play = async (some: Item[]) => {
    const hosts = pods.map(({ metadata, spec }) => {
      const own = spec.subdomain ? `${spec.hostname}.${spec.subdomain}` : '';
      return `${addresses[metadata.name]} ${spec.containers[0].name} ${own}\n`;
    });
    writeFileSync(join(folder, 'hosts'), `127.0.0.1 localhost\n${hosts.join('')}`);
    const played = some.map((pod) => onHostNetwork(pod, addresses[pod.metadata.name], secrets, folder));
    writeFileSync(join(folder, 'pods.yaml'), played.map((each) => JSON.stringify(each)).join('\n---\n'));
    await podman.run('kube', 'play', join(folder, 'pods.yaml'));
  };
  await play(pods);

  const podOf = (name: string) => pods.find(({ spec }) => spec.containers[0].name === name).metadata.name;
  const visit = new ExampleSystemsClient(`${addresses[podOf('gateway')]}:8000`);
  const inConsole = (...args: string[]) =>
    podman.run('exec', `${podOf('console')}-console`, 'holdfast', ...args);
  const count = async () => JSON.parse(await inConsole('ps', '--json')).length;
  // `ps` lists only one of the two registries and omits the console, so it has two rows fewer than there are
  // pods.
  await expect.poll(count, { timeout: 180_000, interval: 5_000 }).toBe(pods.length - 2);
  await visit.leaveTraces(async () => /\S+link#\S+/.exec(await inConsole('barbershop', 'owner'))[0]);
  await visit.findTraces();
  await expect
    .poll(() => inConsole('logs', 'kvs', '-n', '500'), longPollOptions)
    .toMatch(/kvs-2.*listening/);

  await podman.run('pod', 'rm', '-f', 'kvs-2');
  addresses['kvs-2'] = '127.26.9.200';
  await play(pods.filter(({ metadata }) => metadata.name === 'kvs-2'));
  // Status 202 would mean that a write reached fewer than three replicas. The gateway spreads the writes over
  // the replicas.
  const write = async (n: number) =>
    (await visit.ask('PUT', `/kvs-service/kvs/moved-${n}`, { value: n, copies: 3 })).status;
  await expect
    .poll(() => Promise.all(range(9).map(write)), longPollOptions)
    .toEqual(range(9).map(() => expect.toBeOneOf([200, 201])));
});

/**
 * Does the work of the kubelet and of DNS that podman 4.3 does not: addresses, `$(NAME)`, Secrets and host
 * names. `folder` has the certificates and the hosts file.
 */
function onHostNetwork(
  pod: Item,
  address: string,
  secrets: Record<string, string>,
  folder: string,
): object {
  const { name } = pod.metadata;
  const [container] = pod.spec.containers;
  const fields: Record<string, string> = { 'metadata.name': name, 'status.podIP': address };
  const required = container.env.filter(({ valueFrom }: Item) => !valueFrom?.secretKeyRef?.optional);
  const env = required.map(({ name: variable, value, valueFrom }: Item) => {
    const found = fields[valueFrom?.fieldRef?.fieldPath] ?? secrets[valueFrom?.secretKeyRef?.key] ?? value;
    const text = variable === 'HOST' ? address : found?.replace('$(HOLDFAST_INSTANCE)', name);
    return { name: variable, value: text ?? '' };
  });
  const volumes = [
    ...pod.spec.volumes.filter(({ secret }: Item) => secret === undefined),
    { name: 'tls', hostPath: { path: join(folder, 'cluster') } },
    { name: 'hosts', hostPath: { path: join(folder, 'hosts'), type: 'File' } },
  ];
  const volumeMounts = [...container.volumeMounts, { name: 'hosts', mountPath: '/etc/hosts' }];
  // Rootless podman without cgroups can apply no limits, and its HTTP probes need curl in the image.
  const containers = [
    { ...container, env, volumeMounts, ports: [], resources: {}, livenessProbe: undefined },
  ];
  const spec = { ...pod.spec, hostname: undefined, hostNetwork: true, volumes, containers };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec };
}
