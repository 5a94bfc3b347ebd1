/** TLS at the places where sockets are made: `dial` for clients and `TlsAcceptor` for servers. */
export { TlsAcceptor } from './acceptor.ts';
export { connectionIdleMs, memberAgent } from './agent.ts';
export { clusterServerName, clusterTls, tlsVariables } from './cluster.ts';
export { describeCertificate } from './describe.ts';
export { abort, connectedEvent, dial, isEncrypted, isHttpsClient, type Peer } from './dial.ts';
export { CertificateFiles, type Credentials } from './files.ts';
export { connector, fetchMember } from './http.ts';
export { callerOf, identityHost, identityIn, operatorIdentity, withPeerIdentity } from './identity.ts';
export { secureConnectionsTo } from './redirect.ts';
