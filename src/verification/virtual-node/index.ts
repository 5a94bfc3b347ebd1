/**
 * Node, virtualized: inside a `VirtualProcess`, time, randomness, sockets and the thread pool belong to a
 * seeded `Universe`. Code outside one is not affected.
 */
export { LeftSimulation, leave } from './escapes.ts';
export { addressOf } from './http-clients.ts';
export { http2Frames, startsHttp2 } from './http2.ts';
export { virtualizeNode } from './install.ts';
export { virtualEpochMs } from './limits.ts';
export { readExports } from './modules/exports.ts';
export { Modules } from './modules/modules.ts';
export type { Address, Carry, Endpoint, Fate, Listener } from './network.ts';
export type { Patches } from './patch.ts';
export { currentProcess, type Environment, runIn, VirtualProcess } from './process.ts';
export type { Scheduler } from './scheduler.ts';
export { Universe } from './universe.ts';
