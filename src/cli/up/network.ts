import { dirname, join, resolve } from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import {
  clusterTls,
  operatorIdentity,
  ReloadingCertificateFiles,
  tlsEnvVariableNames,
  useMutualTlsFor,
} from '../../foundation/tls/index.ts';
import type { NetworkConfig, ProcessSpec } from '../../operations/topology/index.ts';
import { ensureServiceCertificate, openCertificateAuthority } from '../certificates.ts';
import { unwritableFolderError } from './driver/data-folder.ts';
import { loopback, type UpCommandOptions } from './options.ts';

type Variables = Record<string, string>;

/** The address that a process listens on. The console stays on loopback: it can stop everything. */
export function listenHostOf({ role }: Pick<ProcessSpec, 'role'>, network: NetworkConfig = {}): string {
  if (role === 'console' || role === 'engine') return loopback;
  return (role === 'gateway' ? network.gateway?.host : undefined) ?? network.host ?? loopback;
}

/**
 * Returns the TLS variables of every process, with absolute paths; the environment overrides the config.
 * Throws a HoldfastError if a file is unusable, or if production would expose the cluster key.
 */
export function tlsEnvironmentVariables(options: UpCommandOptions): Variables {
  const { topology, environment, configFile } = options;
  const { host = loopback, tls, gateway, trustedNetwork } = topology.network ?? {};
  const paths = {
    HOLDFAST_TLS_CERT: tls?.cert,
    HOLDFAST_TLS_KEY: tls?.key,
    HOLDFAST_TLS_CA: tls?.ca,
    GATEWAY_TLS_CERT: gateway?.tls?.cert,
    GATEWAY_TLS_KEY: gateway?.tls?.key,
  };
  const variables: Variables = {};
  for (const [name, configured] of Object.entries(paths)) {
    const path = environment[name] || configured;
    if (path) variables[name] = resolve(dirname(configFile), path);
  }
  Object.assign(variables, serviceCertificateVariables(options, operatorIdentity));
  if (environment.HOLDFAST_TLS_NAME) variables.HOLDFAST_TLS_NAME = environment.HOLDFAST_TLS_NAME;
  const { GATEWAY_TLS_CERT: cert, GATEWAY_TLS_KEY: key } = variables;
  if (cert && key) new ReloadingCertificateFiles({ cert, key });
  const isSecure = clusterTls(variables) !== undefined;
  const isTrusted = trustedNetwork === true || environment.HOLDFAST_TRUSTED_NETWORK === 'true';
  if (topology.production && !isSecure && !isTrusted && !/^(127\.|::1$)/.test(host)) {
    const text =
      `A production topology on ${host} would let the cluster key travel unencrypted. Set tls in the ` +
      'config (see: npx holdfast certs), or trustedNetwork: true if no third party can read this network.';
    throw new HoldfastError('failed_precondition', text);
  }
  return isTrusted ? { ...variables, HOLDFAST_TRUSTED_NETWORK: 'true' } : variables;
}

/**
 * If services authenticate each other with mTLS certificates (`serviceIdentity`), returns the environment
 * variables for the certificate of `name`, and issues that certificate if needed.
 */
export function serviceCertificateVariables(
  { topology, dataFolder }: UpCommandOptions,
  name: string,
): Variables {
  if (topology.network?.serviceIdentity !== true) return {};
  const folder = join(dataFolder, 'identities', name);
  try {
    ensureServiceCertificate(folder, name, openCertificateAuthority(join(dataFolder, 'tls')), 0o600);
  } catch (error) {
    throw unwritableFolderError(dataFolder, error);
  }
  return {
    HOLDFAST_SERVICE_IDENTITY: 'on',
    HOLDFAST_TLS_CERT: join(folder, 'tls.crt'),
    HOLDFAST_TLS_KEY: join(folder, 'tls.key'),
    HOLDFAST_TLS_CA: join(folder, 'ca.crt'),
  };
}

/**
 * Makes this process use the certificate of a running `up`, if it has one, to connect to that `up`'s
 * processes.
 */
export function useClusterCertificate(
  variables: Readonly<Variables> | undefined,
  processes: readonly Pick<ProcessSpec, 'role' | 'port'>[],
): void {
  if (!tlsEnvVariableNames.every((name) => variables?.[name])) return;
  Object.assign(process.env, variables);
  const ports = new Set(processes.filter(({ role }) => role !== 'engine').map(({ port }) => port));
  useMutualTlsFor(({ host, port }) => ports.has(port) && [loopback, 'localhost'].includes(host));
}
