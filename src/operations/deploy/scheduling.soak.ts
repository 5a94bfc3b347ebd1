// Where a real Kubernetes scheduler puts the replicas. Needs etcd, kubectl and the control plane programs.

import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { resolveTopology } from '../topology/index.ts';
import { podTemplate } from './kubernetes/pod.ts';
import { planDeployment } from './plan.ts';
import { KubernetesControlPlane } from './testing/control-plane.ts';
import { longPollOptions } from './testing/visit.ts';

const plane = new KubernetesControlPlane();
const create = (items) => plane.kubectl(['create', '-f-'], { apiVersion: 'v1', kind: 'List', items });
const list = async (kind) => JSON.parse(await plane.kubectl(['get', kind, '-o=json'])).items;

beforeAll(() => plane.start(), 120_000);
afterAll(() => plane.stop());

// The first nodes are far larger, so a scheduler that does not spread prefers them.
it.each([
  { across: 'nodes without zone labels', zones: [undefined, undefined, undefined] },
  { across: 'zones', zones: ['a', 'a', 'a', 'b', 'c'] },
])('spreads three replicas across $across', async ({ zones }) => {
  onTestFinished(() => plane.kubectl(['delete', 'pods,nodes', '--all', '--force']));
  const nodes = zones.map((zone, index) => {
    const name = `node-${index}`;
    const size = index === 0 || zone === 'a' ? 64 : 4;
    return {
      ...{ apiVersion: 'v1', kind: 'Node' },
      metadata: { name, labels: { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': zone } },
      status: { allocatable: { cpu: `${size}`, memory: `${size}Gi`, pods: '99' } },
    };
  });
  await create(nodes);
  await expect.poll(() => list('serviceaccounts'), longPollOptions).toHaveLength(1);
  const { workloads } = planDeployment(
    resolveTopology({ services: { kvs: { module: './kvs.ts' } } }),
    'shop',
  );
  const { metadata, spec } = podTemplate(
    workloads.find(({ name }) => name === 'kvs'),
    { project: 'shop' },
  );
  await create(
    [0, 1, 2].map((n) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...metadata, name: `kvs-${n}` },
      spec,
    })),
  );
  const placed = async () => (await list('pods')).flatMap((pod) => pod.spec.nodeName ?? []);
  await expect.poll(placed, longPollOptions).toHaveLength(3);
  expect(new Set((await placed()).map((name) => zones[name.at(-1)] ?? name)).size).toBe(3);
});
