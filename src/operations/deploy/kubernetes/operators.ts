// Objects for cert-manager and for the Prometheus Operator.

import { must } from '../../../foundation/std/index.ts';
import { clusterTlsServerName, serviceIdentityDnsName } from '../../../foundation/tls/index.ts';
import { identityOf } from '../../topology/index.ts';
import type { Deployment, DeploymentWorkload } from '../plan.ts';
import type { KubernetesOptions } from './options.ts';
import { kubernetesNameLabel, kubernetesProjectLabel, metricsTokenKey } from './pod.ts';

/** The Secret with a workload's certificate. Undefined without mutual TLS. */
export function tlsSecretOf(
  { name }: DeploymentWorkload,
  { serviceIdentity }: Deployment,
  { tlsSecret }: KubernetesOptions,
): string | undefined {
  return serviceIdentity ? `${tlsSecret}-${name}` : tlsSecret;
}

/** The DNS names that the certificate in each Secret must have. */
export function certificateDnsNamesBySecret(
  deployment: Deployment,
  options: KubernetesOptions,
): Map<string, string[]> {
  const names = new Map<string, string[]>();
  for (const workload of deployment.workloads) {
    const secret = tlsSecretOf(workload, deployment, options);
    const own = serviceIdentityDnsName(identityOf(workload.spec));
    if (secret !== undefined)
      names.set(secret, [clusterTlsServerName, ...(deployment.serviceIdentity ? [own] : [])]);
  }
  return names;
}

export function certificateManifestsOf(deployment: Deployment, options: KubernetesOptions): object[] {
  return [...certificateDnsNamesBySecret(deployment, options)].map(([secretName, dnsNames]) => ({
    apiVersion: 'cert-manager.io/v1',
    kind: 'Certificate',
    metadata: { name: secretName },
    spec: {
      secretName,
      dnsNames,
      usages: ['digital signature', 'server auth', 'client auth'],
      issuerRef: { name: options.issuer },
    },
  }));
}

/**
 * Returns the PodMonitor. Prometheus gets the metrics token and the CA, but neither the cluster key nor a
 * certificate.
 */
export function podMonitorOf(deployment: Deployment, options: KubernetesOptions): object {
  const { name, workloads } = deployment;
  const authority = tlsSecretOf(must(workloads[0], 'a workload'), deployment, options);
  const endpoint = {
    port: 'main',
    path: '/metrics',
    authorization: { type: 'Bearer', credentials: { name, key: metricsTokenKey } },
    ...(authority !== undefined && {
      scheme: 'https',
      tlsConfig: { ca: { secret: { name: authority, key: 'ca.crt' } }, serverName: clusterTlsServerName },
    }),
    // The alerts and the dashboard select by `job`, and group by `service` and the operator's `namespace`.
    relabelings: [
      { targetLabel: 'job', replacement: 'holdfast' },
      { sourceLabels: ['__meta_kubernetes_pod_container_name'], targetLabel: 'service' },
    ],
  };
  // `command` services are not scraped, because they have none of Holdfast's endpoints.
  const values = workloads.flatMap((each) => (each.spec.program?.command === undefined ? each.name : []));
  const selector = {
    matchLabels: { [kubernetesProjectLabel]: name },
    matchExpressions: [{ key: kubernetesNameLabel, operator: 'In', values }],
  };
  const spec = { selector, podMetricsEndpoints: [endpoint] };
  return { apiVersion: 'monitoring.coreos.com/v1', kind: 'PodMonitor', metadata: { name }, spec };
}
