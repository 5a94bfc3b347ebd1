import { must } from '../../../foundation/std/index.ts';
import type { Deployment, DeploymentWorkload } from '../plan.ts';
import type { Ingress, KubernetesOptions } from './options.ts';
import { kubernetesProjectLabel, workloadLabelsOf } from './pod.ts';

/**
 * Returns the network policies. Pods accept connections from the project's pods and from Prometheus, and the
 * gateway also from its clients.
 */
export function networkPoliciesOf({ name, workloads }: Deployment, options: KubernetesOptions): object[] {
  const { ingress, prometheusNamespace } = options;
  const members = { matchLabels: { [kubernetesProjectLabel]: name } };
  const gateways = workloads.filter(isGatewayWorkload);
  return [
    // All ports are allowed, because the gateway's transaction coordinator listens on a dynamically chosen
    // port.
    policy('members', members, { from: [{ podSelector: members }] }),
    ...gateways.map((each) =>
      policy(
        'gateway',
        { matchLabels: workloadLabelsOf(each, name) },
        { ...(ingress && { from: sourcesOf(ingress) }), ports: [{ port: each.port }] },
      ),
    ),
    ...(prometheusNamespace === undefined
      ? []
      : [
          policy('prometheus', members, { from: [podsIn(prometheusNamespace)], ports: [{ port: 'main' }] }),
        ]),
  ];
}

export const isGatewayWorkload = ({ spec }: DeploymentWorkload): boolean => spec.role === 'gateway';

const policy = (name: string, podSelector: object, rule: object): object => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name },
  spec: { podSelector, policyTypes: ['Ingress'], ingress: [rule] },
});

const podsIn = (namespace: string): object => ({
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
});

const sourcesOf = ({ proxies }: Ingress): object[] =>
  'namespace' in proxies
    ? [podsIn(proxies.namespace)]
    : proxies.cidrs.map((cidr) => ({ ipBlock: { cidr } }));

/** An Ingress or an HTTPRoute that sends all requests for the host to the gateway. */
export function ingressRouteOf({ workloads }: Deployment, { host, through }: Ingress): object {
  const { name, port } = must(workloads.find(isGatewayWorkload), 'a gateway');
  if ('className' in through) {
    const paths = [
      { path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: port } } } },
    ];
    const spec = { ingressClassName: through.className, rules: [{ host, http: { paths } }] };
    return { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name }, spec };
  }
  const spec = {
    parentRefs: [through],
    ...(host !== undefined && { hostnames: [host] }),
    rules: [{ backendRefs: [{ name, port }] }],
  };
  return { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', metadata: { name }, spec };
}
