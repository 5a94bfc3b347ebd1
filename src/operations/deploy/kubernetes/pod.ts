import { containerUserId, deploymentDefaults } from '../limits.ts';
import type { DeploymentWorkload } from '../plan.ts';
import type { Ingress } from './options.ts';

export interface PodOptions {
  /** The name of the project, which is also that of its Secret and of its image in the kustomization. */
  readonly project: string;
  /** A Secret with `tls.crt`, `tls.key` and `ca.crt`. It turns on mutual TLS. */
  readonly tlsSecret: string | undefined;
  readonly ingress?: Ingress | undefined;
}

export const kubernetesProjectLabel = 'app.kubernetes.io/part-of';
export const kubernetesNameLabel = 'app.kubernetes.io/name';
export const metricsTokenKey = 'metrics-token';

/** The keys that the project's Secret may lack, by variable. */
const optionalKeys = {
  CLUSTER_KEY_SECONDARY: 'cluster-key-secondary',
  HOLDFAST_METRICS_TOKEN: metricsTokenKey,
};

export const workloadLabelsOf = (
  { name }: DeploymentWorkload,
  project: string,
): Record<string, string> => ({
  [kubernetesNameLabel]: name,
  [kubernetesProjectLabel]: project,
});

/** The keys of the project's Secret that a workload reads, by variable. */
export function secretKeysOf({
  name,
  spec,
  postgresVariable,
  redisVariable,
}: DeploymentWorkload): Record<string, string> {
  return {
    CLUSTER_KEY: 'cluster-key',
    ...(postgresVariable && { [postgresVariable]: `postgres-${name}` }),
    ...(redisVariable && { [redisVariable]: spec.role === 'registry' ? 'redis-registry' : 'redis-cache' }),
    ...Object.fromEntries(spec.deploy?.secrets?.map((variable) => [variable, `${name}.${variable}`]) ?? []),
  };
}

/** A pod template that passes the `restricted` Pod Security profile. */
export function podTemplate(workload: DeploymentWorkload, options: PodOptions): object {
  const { project, tlsSecret } = options;
  const labels = workloadLabelsOf(workload, project);
  return {
    metadata: { labels },
    spec: {
      automountServiceAccountToken: false,
      // Kubernetes would add variables such as KVS_PORT for each Service, which the application may use for
      // something else.
      enableServiceLinks: false,
      terminationGracePeriodSeconds: workload.stopGraceS,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: containerUserId,
        runAsGroup: containerUserId,
        fsGroup: containerUserId,
        fsGroupChangePolicy: 'OnRootMismatch',
        seccompProfile: { type: 'RuntimeDefault' },
      },
      ...spreadOf(labels),
      containers: [containerOf(workload, options)],
      volumes: [
        { name: 'tmp', emptyDir: {} },
        ...(tlsSecret ? [{ name: 'tls', secret: { secretName: tlsSecret } }] : []),
      ],
    },
  };
}

/**
 * Spreads pods over nodes and zones. Zones use anti-affinity, because nodes need not have a zone label, and
 * the scheduler ignores all spread constraints on a node that lacks the label of any one constraint.
 */
function spreadOf(matchLabels: Record<string, string>): object {
  const labelSelector = { matchLabels };
  const podAffinityTerm = { topologyKey: 'topology.kubernetes.io/zone', labelSelector };
  const preferred = [{ weight: 100, podAffinityTerm }];
  const topologyKey = 'kubernetes.io/hostname';
  return {
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey, whenUnsatisfiable: 'ScheduleAnyway', labelSelector },
    ],
    affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } },
  };
}

function containerOf(workload: DeploymentWorkload, options: PodOptions): object {
  const { name, spec, port, readyPath, volumeGiB } = workload;
  const { cpu = deploymentDefaults.cpu, memoryMiB = deploymentDefaults.memoryMiB } = spec.deploy ?? {};
  const probe = (path: string | undefined): object =>
    path === undefined ? { tcpSocket: { port } } : { httpGet: { path, port } };
  // A `command` service with mutual TLS refuses an HTTP probe, which has no certificate.
  const ready = probe(spec.program?.command !== undefined && options.tlsSecret ? undefined : readyPath);
  // Liveness does not use the readiness check, which also fails while a database is down. A restart would not
  // help then.
  const alive = probe(spec.program?.command === undefined ? '/health' : undefined);
  return {
    name,
    image: options.project,
    args: ['holdfast', 'run', name],
    ports: [{ name: 'main', containerPort: port }],
    env: variablesOf(workload, options),
    resources: {
      requests: { cpu: `${Math.round(cpu * 1_000)}m`, memory: `${memoryMiB}Mi` },
      limits: { memory: `${memoryMiB}Mi` },
    },
    // The startup probe is generous, because a store opens its port only after replaying its journal or
    // running its migrations.
    startupProbe: { ...alive, periodSeconds: 2, failureThreshold: 300 },
    readinessProbe: { ...ready, periodSeconds: 2, timeoutSeconds: 2 },
    livenessProbe: { ...alive, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
    volumeMounts: [
      { name: 'tmp', mountPath: '/tmp' },
      ...(volumeGiB === undefined ? [] : [{ name: 'data', mountPath: '/data' }]),
      ...(options.tlsSecret ? [{ name: 'tls', mountPath: '/tls', readOnly: true }] : []),
    ],
  };
}

function variablesOf(workload: DeploymentWorkload, { project, tlsSecret, ingress }: PodOptions): object[] {
  const { name, spec, port, instances, hasPeers } = workload;
  const field = (fieldPath: string): object => ({ fieldRef: { fieldPath } });
  const values = {
    ...workload.env,
    HOLDFAST_PRODUCTION: 'true',
    HOLDFAST_DRAIN_DELAY_MS: String(deploymentDefaults.drainDelayMs),
    ...(tlsSecret
      ? {
          HOLDFAST_TLS_CERT: '/tls/tls.crt',
          HOLDFAST_TLS_KEY: '/tls/tls.key',
          HOLDFAST_TLS_CA: '/tls/ca.crt',
        }
      : { HOLDFAST_TRUSTED_NETWORK: 'true' }),
    ...(ingress && spec.role === 'gateway' && { HOLDFAST_TRUSTED_PEERS: trustedPeersOf(ingress) }),
    ...(hasPeers && {
      HOLDFAST_ADVERTISE_HOST: `$(HOLDFAST_INSTANCE).${name}`,
      HOLDFAST_PEERS: instances.map((_, index) => `${name}-${index}.${name}:${port}`).join(),
    }),
  };
  return [
    { name: 'HOLDFAST_INSTANCE', valueFrom: field('metadata.name') },
    ...(hasPeers ? [] : [{ name: 'HOLDFAST_ADVERTISE_HOST', valueFrom: field('status.podIP') }]),
    ...Object.entries(values).map(([variable, value]) => ({ name: variable, value })),
    ...Object.entries(secretKeysOf(workload)).map(([variable, key]) => ({
      name: variable,
      valueFrom: { secretKeyRef: { name: project, key } },
    })),
    ...Object.entries(optionalKeys).map(([variable, key]) => ({
      name: variable,
      valueFrom: { secretKeyRef: { name: project, key, optional: true } },
    })),
  ];
}

/**
 * Returns the proxy addresses to trust. If the proxies are pods, their addresses are not known in advance, so
 * all addresses are trusted and the network policy restricts who can connect.
 */
const trustedPeersOf = ({ proxies }: Ingress): string =>
  'cidrs' in proxies ? proxies.cidrs.join() : '0.0.0.0/0,::/0';
