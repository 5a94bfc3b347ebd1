/**
 * In-memory connections between the services of one process. They behave like TCP and use no operating-system
 * socket.
 */
export {
  dialInProcess,
  type InProcessPort,
  inProcessHostNameOf,
  isInProcessHost,
  openInProcessPort,
} from './local-ports.ts';
export { MemorySocket } from './memory-socket.ts';
export { inProcessPeerOf, withInProcessPeer } from './peer.ts';
