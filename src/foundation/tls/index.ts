/** TLS at the places where sockets are made: `dial` for clients and `TlsAcceptor` for servers. */
export { TlsAcceptor } from './acceptor.ts';
export { clusterHttpAgent, connectionIdleMs } from './agent.ts';
export { clusterTls, clusterTlsServerName, tlsEnvVariableNames } from './cluster.ts';
export { describeCertificate } from './describe.ts';
export {
  type DialTarget,
  dial,
  isEncrypted,
  isHttpsClient,
  resetSocket,
  socketConnectEventName,
} from './dial.ts';
export { ReloadingCertificateFiles, type TlsCredentials } from './files.ts';
export { clusterUndiciConnector, fetchInCluster } from './http.ts';
export {
  callerOf,
  operatorIdentity,
  serviceIdentityDnsName,
  serviceNameInCertificate,
  withPeerIdentity,
} from './identity.ts';
export { useMutualTlsFor } from './redirect.ts';
