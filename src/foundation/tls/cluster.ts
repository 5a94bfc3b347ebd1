import { HoldfastError } from '../std/index.ts';
import { ReloadingCertificateFiles } from './files.ts';
import { missingServiceIdentityText, serviceNameInCertificate } from './identity.ts';

/**
 * Cluster members send this server name (SNI), by which a public port distinguishes them from other clients.
 */
export const clusterTlsServerName = 'cluster.holdfast.internal';

/** Mutual TLS between the members of a cluster; see docs/decisions/0029-tls.md. */
export interface ClusterTlsSettings {
  readonly files: ReloadingCertificateFiles;
  /**
   * A DNS name that every peer's certificate must have. Use it if the CA also signs certificates outside the
   * cluster.
   */
  readonly name: string | undefined;
  /**
   * When services authenticate each other with mTLS certificates, the service that this process's certificate
   * names. Every peer's certificate must then name a service too.
   */
  readonly identity: string | undefined;
}

export const tlsEnvVariableNames = ['HOLDFAST_TLS_CERT', 'HOLDFAST_TLS_KEY', 'HOLDFAST_TLS_CA'] as const;

let cached: { readonly id: string; readonly tls: ClusterTlsSettings } | undefined;

/**
 * Returns this process's mutual TLS settings, or undefined without any. They belong to the process, so that
 * no client in it can be left unencrypted by mistake. Throws `invalid_argument` if they are unusable.
 */
export function clusterTls(variables: NodeJS.Dict<string> = process.env): ClusterTlsSettings | undefined {
  const [cert, key, ca] = tlsEnvVariableNames.map((variable) => variables[variable]);
  const mode = variables.HOLDFAST_SERVICE_IDENTITY || 'off';
  if (mode !== 'on' && mode !== 'off') {
    throw new HoldfastError(
      'invalid_argument',
      `HOLDFAST_SERVICE_IDENTITY must be on or off, not ${mode}.`,
    );
  }
  if (!cert && !key && !ca && mode === 'off') return undefined;
  if (!cert || !key || !ca) {
    const what = mode === 'on' ? 'Service identity' : 'Mutual TLS';
    const missing = tlsEnvVariableNames.filter((variable) => !variables[variable]).join(' and ');
    throw new HoldfastError('invalid_argument', `${what} needs three files: set ${missing} too.`);
  }
  const name = variables.HOLDFAST_TLS_NAME || undefined;
  const id = [cert, key, ca, name, mode].join('\0');
  if (cached?.id === id) return cached.tls;
  const files = new ReloadingCertificateFiles({ cert, key, ca });
  const identity = mode === 'on' ? serviceNameInCertificate(files.current.certificate) : undefined;
  if (mode === 'on' && identity === undefined) {
    const text =
      `${cert} is no service's own certificate: ${missingServiceIdentityText}. ` +
      'See: npx holdfast certs -h';
    throw new HoldfastError('invalid_argument', text);
  }
  cached = { id, tls: { files, name, identity } };
  return cached.tls;
}
