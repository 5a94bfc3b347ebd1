export interface KubernetesOptions {
  readonly image: string;
  /**
   * A Secret with `tls.crt`, `tls.key` and `ca.crt`, as cert-manager writes it. It turns on mutual TLS. If
   * each service has its own certificate (`serviceIdentity`), this is the name prefix of the per-workload
   * Secrets.
   */
  readonly tlsSecret?: string | undefined;
  /** The cert-manager Issuer that issues the certificates in the TLS Secrets. */
  readonly issuer?: string | undefined;
  /** Where Prometheus runs. It adds a PodMonitor, and lets that namespace connect. */
  readonly prometheusNamespace?: string | undefined;
  readonly ingress?: Ingress | undefined;
}

/** How clients reach the gateway from outside the cluster. */
export interface Ingress {
  /** The class of an Ingress, or the Gateway that an HTTPRoute attaches to. */
  readonly through: { readonly className: string } | { readonly namespace: string; readonly name: string };
  /** The host name to match, or undefined to match every host. */
  readonly host: string | undefined;
  /**
   * The location of the ingress proxies. Only they may connect, and the gateway trusts the client address
   * that they forward.
   */
  readonly proxies: { readonly namespace: string } | { readonly cidrs: readonly string[] };
}
