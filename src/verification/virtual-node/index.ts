/**
 * Node, virtualized: inside a `VirtualProcess`, time, randomness, sockets and the thread pool belong to a
 * seeded `VirtualCluster`. Code outside one is not affected.
 */
export { SimulationEscapeError, throwSimulationEscape } from './escapes.ts';
export { checkpointScratchFiles } from './files/checkpoint.ts';
export { hostAndPortOfUrl } from './http-clients.ts';
export { http2Frames, startsWithHttp2Preface } from './http2.ts';
export { virtualizeNode } from './install.ts';
export { virtualEpochMs } from './limits.ts';
export { evaluateModuleExportsInSandbox } from './modules/exports.ts';
export { ThreadModuleLoader } from './modules/modules.ts';
export type {
  PacketDeliveryDecision,
  PacketDeliveryPolicy,
  VirtualEndpoint,
  VirtualListener,
  VirtualSocketAddress,
} from './network.ts';
export type { MonkeyPatchSet } from './patch.ts';
export {
  currentVirtualProcess,
  type ProcessEnvironment,
  runInVirtualThread,
  type ServiceFiles,
  VirtualProcess,
} from './process.ts';
export type { VirtualTimeScheduler } from './scheduler.ts';
export { VirtualCluster, type VirtualTimeout } from './universe.ts';
