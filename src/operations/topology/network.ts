import { isIP } from 'node:net';
import { operatorIdentity } from '../../foundation/tls/index.ts';
import { booleanSchema, objectSchema, schemaFromPredicate, textPatternSchema } from './shape.ts';

/** Paths of PEM files, relative to the config. They are reloaded when they change. */
export interface CertificatePaths {
  readonly cert: string;
  readonly key: string;
}

export interface GatewayNetworkConfig {
  /** The IP address that the gateway listens on; the config's `host` by default. */
  readonly host?: string | undefined;
  /** Terminates TLS for clients. */
  readonly tls?: CertificatePaths | undefined;
}

export interface ClusterNetworkConfig {
  /** The IP address that `holdfast up` has everything but the console listen on; 127.0.0.1 by default. */
  readonly host?: string | undefined;
  /** Mutual TLS between all processes of `holdfast up`. */
  readonly tls?: (CertificatePaths & { readonly ca: string }) | undefined;
  /**
   * Mutual TLS with a separate certificate for each service. The name in the certificate decides what the
   * service may access.
   */
  readonly serviceIdentity?: boolean | undefined;
  /** Allows the cluster key to cross the network unencrypted, also in production. */
  readonly trustedNetwork?: boolean | undefined;
}

export interface NetworkConfig extends ClusterNetworkConfig {
  readonly gateway?: GatewayNetworkConfig | undefined;
}

const host = schemaFromPredicate<string>('an IP address such as "0.0.0.0"', (value) => {
  return typeof value === 'string' && isIP(value) !== 0;
}).optional();
const path = textPatternSchema('the path of a PEM file', /^[^\0\r\n]+$/);

export const gatewayNetworkSchemaFields = {
  host,
  tls: objectSchema('an object { cert, key }', { cert: path, key: path }).optional(),
};

export const clusterNetworkSchemaFields = {
  host,
  tls: objectSchema('an object { cert, key, ca }', { cert: path, key: path, ca: path }).optional(),
  serviceIdentity: booleanSchema.optional(),
  trustedNetwork: booleanSchema.optional(),
};

/**
 * Returns the name in a process's certificate, when each service has its own mTLS certificate
 * (`serviceIdentity`).
 */
export const identityOf = (spec: { readonly role: string; readonly service: string }): string =>
  spec.role === 'console' ? operatorIdentity : spec.service;
