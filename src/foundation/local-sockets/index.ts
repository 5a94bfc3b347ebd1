/**
 * In-memory connections between the services of one process. They behave like TCP and use no operating-system
 * socket.
 */
export { dialLocally, isLocalHost, type LocalPort, localHostOf, openLocalPort } from './local-ports.ts';
export { MemorySocket } from './memory-socket.ts';
export { localPeerOf, withLocalPeer } from './peer.ts';
