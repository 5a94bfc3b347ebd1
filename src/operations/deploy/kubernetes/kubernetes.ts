import { HoldfastError } from '../../../foundation/std/index.ts';
import { deploymentDefaults } from '../limits.ts';
import type { Deployment, DeploymentWorkload } from '../plan.ts';
import { generatedFileHeader, yamlText } from '../yaml.ts';
import { ingressRouteOf, isGatewayWorkload, networkPoliciesOf } from './network.ts';
import {
  certificateDnsNamesBySecret,
  certificateManifestsOf,
  podMonitorOf,
  tlsSecretOf,
} from './operators.ts';
import type { KubernetesOptions } from './options.ts';
import { metricsTokenKey, type PodOptions, podTemplate, secretKeysOf, workloadLabelsOf } from './pod.ts';

export interface KubernetesManifests {
  /** The text of each file of the kustomization, by name. */
  readonly files: ReadonlyMap<string, string>;
  /** The keys that the operator has to put into the Secret named after the project. */
  readonly secretKeys: readonly string[];
  /** The Secrets with certificates that the operator has to provide. */
  readonly tlsSecrets: readonly string[];
}

/** Throws `failed_precondition` if the options do not fit the deployment. */
export function renderKubernetes(deployment: Deployment, options: KubernetesOptions): KubernetesManifests {
  const { name: project, workloads } = deployment;
  const { image, issuer, prometheusNamespace, ingress } = options;
  checkOptions(deployment, options);
  const documents = new Map([
    ['namespace.yaml', [namespaceOf(project), ...networkPoliciesOf(deployment, options)]],
  ]);
  for (const each of workloads) {
    const tlsSecret = tlsSecretOf(each, deployment, options);
    documents.set(`service-${each.name}.yaml`, objectsOf(each, { project, tlsSecret, ingress }));
  }
  if (issuer) documents.set('certificates.yaml', certificateManifestsOf(deployment, options));
  if (prometheusNamespace) documents.set('monitoring.yaml', [podMonitorOf(deployment, options)]);
  if (ingress) documents.set('ingress.yaml', [ingressRouteOf(deployment, ingress)]);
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
    generatedFileHeader('kubernetes') + objects.map((each) => yamlText(each)).join('---\n');
  const keys = workloads.flatMap((each) => Object.values(secretKeysOf(each)));
  return {
    files: new Map([...documents].map(([file, objects]) => [file, textOf(objects)])),
    secretKeys: [...new Set([...keys, ...(prometheusNamespace ? [metricsTokenKey] : [])])].sort(),
    tlsSecrets: issuer ? [] : [...certificateDnsNamesBySecret(deployment, options).keys()],
  };
}

function checkOptions({ serviceIdentity, workloads }: Deployment, options: KubernetesOptions): void {
  if (options.tlsSecret === undefined && (serviceIdentity || options.issuer)) {
    const what = serviceIdentity ? 'The config has serviceIdentity, which' : '--issuer';
    throw new HoldfastError('failed_precondition', `${what} needs mutual TLS: add --tls <secret>.`);
  }
  if (options.ingress && !workloads.some(isGatewayWorkload)) {
    throw new HoldfastError(
      'failed_precondition',
      'An ingress leads to the gateway, and the config has none.',
    );
  }
}

function namespaceOf(name: string): object {
  const labels = {
    'pod-security.kubernetes.io/enforce': 'restricted',
    'pod-security.kubernetes.io/warn': 'restricted',
  };
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } };
}

function objectsOf(workload: DeploymentWorkload, options: PodOptions): object[] {
  const { name, spec, port, hasPeers, volumeGiB } = workload;
  const labels = workloadLabelsOf(workload, options.project);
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
  // Stateful workloads, single instances and registries do not autoscale by default. A single instance may
  // rely on being the only one, and a new registry would not take over existing watchers.
  const isFixed = isStateful || replicas === 1 || spec.role === 'registry';
  const most = Math.max(
    replicas,
    spec.deploy?.instancesMax ?? (isFixed ? 0 : replicas * deploymentDefaults.scaleFactor),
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
      // Unready pods are published too, because replicas have to find each other before any of them is ready.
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
    // An application service needs no Kubernetes Service, because callers find its instances in the registry.
    ...(spec.role === 'service' ? [] : [object('v1', 'Service', service)]),
    // An autoscaled Deployment omits `replicas`, or every apply would undo the autoscaler's work.
    object('apps/v1', 'Deployment', { ...(!isScaled && { replicas }), strategy, selector, template }),
    ...budget,
    ...(isScaled
      ? [object('autoscaling/v2', 'HorizontalPodAutoscaler', scaling(name, replicas, most))]
      : []),
  ];
}

function scaling(name: string, minReplicas: number, maxReplicas: number): object {
  const target = { type: 'Utilization', averageUtilization: deploymentDefaults.cpuTargetPercent };
  return {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name },
    minReplicas,
    maxReplicas,
    metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }],
  };
}
