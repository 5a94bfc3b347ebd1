import { defaults } from '../limits.ts';
import type { Deployment, Workload } from '../plan.ts';
import { header, yamlText } from '../yaml.ts';
import { labelsOf, type PodOptions, podTemplate, projectLabel, secretKeysOf } from './pod.ts';

export interface KubernetesOptions {
  readonly image: string;
  /** A Secret with `tls.crt`, `tls.key` and `ca.crt`, as cert-manager writes it. It turns on mutual TLS. */
  readonly tlsSecret?: string | undefined;
}

export interface Manifests {
  /** The text of each file of the kustomization, by name. */
  readonly files: ReadonlyMap<string, string>;
  /** The keys that the operator has to put into the Secret named after the project. */
  readonly secretKeys: readonly string[];
}

export function renderKubernetes(
  deployment: Deployment,
  { image, tlsSecret }: KubernetesOptions,
): Manifests {
  const { name: project, workloads } = deployment;
  const documents = new Map([
    ['namespace.yaml', namespaceOf(deployment)],
    ...workloads.map(
      (each) => [`service-${each.name}.yaml`, objectsOf(each, { project, tlsSecret })] as const,
    ),
  ]);
  const [, newName, newTag, digest] = /^(.+?)(?::([\w.-]+))?(?:@(.+))?$/.exec(image) ?? [];
  const kustomization = {
    apiVersion: 'kustomize.config.k8s.io/v1beta1',
    kind: 'Kustomization',
    namespace: project,
    images: [{ name: project, newName, newTag, digest }],
    resources: [...documents.keys()],
  };
  documents.set('kustomization.yaml', [kustomization]);
  const textOf = (objects: readonly object[]): string =>
    header('kubernetes') + objects.map((each) => yamlText(each)).join('---\n');
  return {
    files: new Map([...documents].map(([file, objects]) => [file, textOf(objects)])),
    secretKeys: [...new Set(workloads.flatMap((each) => Object.values(secretKeysOf(each))))].sort(),
  };
}

/** The project's pods accept connections from each other only, except on the gateway's port. */
function namespaceOf({ name, workloads }: Deployment): object[] {
  const members = { matchLabels: { [projectLabel]: name } };
  const policy = (policyName: string, podSelector: object, rule: object): object => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: policyName },
    spec: { podSelector, policyTypes: ['Ingress'], ingress: [rule] },
  });
  const labels = {
    'pod-security.kubernetes.io/enforce': 'restricted',
    'pod-security.kubernetes.io/warn': 'restricted',
  };
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } },
    // On any port: the gateway's transaction coordinator takes a free one.
    policy('members', members, { from: [{ podSelector: members }] }),
    ...workloads
      .filter(({ spec }) => spec.role === 'gateway')
      .map((each) =>
        policy('gateway', { matchLabels: labelsOf(each, name) }, { ports: [{ port: each.port }] }),
      ),
  ];
}

function objectsOf(workload: Workload, options: PodOptions): object[] {
  const { name, spec, port, hasPeers, volumeGiB } = workload;
  const labels = labelsOf(workload, options.project);
  const object = (apiVersion: string, kind: string, body: object): object => ({
    apiVersion,
    kind,
    metadata: { name, labels },
    spec: body,
  });
  const selector = { matchLabels: labels };
  const template = podTemplate(workload, options);
  const isStateful = hasPeers || volumeGiB !== undefined;
  const isDoubled = !isStateful && (spec.role === 'gateway' || spec.role === 'registry');
  const replicas = isDoubled ? 2 : workload.instances.length;
  // A single instance may rely on being the only one. Watchers stay with a registry, whatever its load.
  const isFixed = isStateful || replicas === 1 || spec.role === 'registry';
  const most = Math.max(
    replicas,
    spec.deploy?.instancesMax ?? (isFixed ? 0 : replicas * defaults.scaleFactor),
  );
  const service = { selector: labels, ports: [{ name: 'main', port }] };
  const budget =
    most > 1 ? [object('policy/v1', 'PodDisruptionBudget', { maxUnavailable: 1, selector })] : [];
  if (isStateful) {
    const storage = {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: `${volumeGiB}Gi` } },
    };
    return [
      // Replicas have to find each other before any of them is ready.
      object('v1', 'Service', { clusterIP: 'None', publishNotReadyAddresses: true, ...service }),
      object('apps/v1', 'StatefulSet', {
        ...{ serviceName: name, replicas, podManagementPolicy: 'Parallel', minReadySeconds: 10, selector },
        template,
        volumeClaimTemplates:
          volumeGiB === undefined ? [] : [{ metadata: { name: 'data' }, spec: storage }],
      }),
      ...budget,
    ];
  }
  const isScaled = most > replicas;
  const strategy = { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } };
  return [
    // Callers find the instances of a service in the registry.
    ...(spec.role === 'service' ? [] : [object('v1', 'Service', service)]),
    // With `replicas`, every apply would undo the autoscaler's work.
    object('apps/v1', 'Deployment', { ...(!isScaled && { replicas }), strategy, selector, template }),
    ...budget,
    ...(isScaled
      ? [object('autoscaling/v2', 'HorizontalPodAutoscaler', scaling(name, replicas, most))]
      : []),
  ];
}

function scaling(name: string, minReplicas: number, maxReplicas: number): object {
  const target = { type: 'Utilization', averageUtilization: defaults.cpuTargetPercent };
  return {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name },
    minReplicas,
    maxReplicas,
    metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }],
  };
}
