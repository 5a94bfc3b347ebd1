import { HoldfastError } from '../std/index.ts';
import { CertificateFiles } from './files.ts';

/** Members send it as the server name (SNI), by which a public port tells them from other clients. */
export const clusterServerName = 'cluster.holdfast.internal';

/** Mutual TLS between the members of a cluster; see docs/decisions/0029-tls.md. */
export interface ClusterTls {
  readonly files: CertificateFiles;
  /** A DNS name that every peer's certificate must have, where the CA also signs for others. */
  readonly name: string | undefined;
}

export const tlsVariables = ['HOLDFAST_TLS_CERT', 'HOLDFAST_TLS_KEY', 'HOLDFAST_TLS_CA'] as const;

let cached: { readonly id: string; readonly tls: ClusterTls } | undefined;

/**
 * Returns this process's mutual TLS settings, or undefined without any. They belong to the process, so that
 * no client in it can be left unencrypted by mistake. Throws `invalid_argument` if they are unusable.
 */
export function clusterTls(variables: NodeJS.Dict<string> = process.env): ClusterTls | undefined {
  const [cert, key, ca] = tlsVariables.map((variable) => variables[variable]);
  if (!cert && !key && !ca) return undefined;
  if (!cert || !key || !ca) {
    const missing = tlsVariables.filter((variable) => !variables[variable]).join(' and ');
    throw new HoldfastError('invalid_argument', `Mutual TLS needs three files: set ${missing} too.`);
  }
  const name = variables.HOLDFAST_TLS_NAME || undefined;
  const id = [cert, key, ca, name].join('\0');
  if (cached?.id !== id) cached = { id, tls: { files: new CertificateFiles({ cert, key, ca }), name } };
  return cached.tls;
}
