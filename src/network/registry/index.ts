export {
  type Announcement,
  createRegistryClient,
  type RegistryClient,
  type RegistryClientOptions,
} from './client/client.ts';
export { SseParser } from './client/sse-parser.ts';
export type { PutCall, RegistryTransport, RemoveCall, WatchListener } from './client/transport.ts';

export type { RegistrationResponse } from './core/announcer-events.ts';

export { ProbingCore } from './core/probing.ts';
export type {
  ProbeOutcome,
  ProbesHeld,
  ProbingEffect,
  ProbingEvent,
  ProbingReport,
} from './core/probing-events.ts';

export { EmbeddedStore } from './driver/embedded-store.ts';
export { redisAddress } from './driver/redis/address.ts';
export { type RedisScript, redisScript, type ScriptOutcome } from './driver/redis/script.ts';
export { RedisStore } from './driver/redis-store.ts';
export type { RegistryEvent } from './events.ts';
export { newIncarnation } from './incarnation/index.ts';
export { type Registered, sameInstance, sameInstances } from './instance.ts';
export { limits } from './limits.ts';
export { explain, incarnation, instanceId, putBody, serviceName } from './schemas.ts';
export type {
  Listing,
  ListOutcome,
  PutOutcome,
  PutRequest,
  RegistryStore,
  RemoveOutcome,
  RemoveRequest,
  StoreEvent,
  Unavailable,
  WatchRequest,
} from './store.ts';
export type { Change, Position, WatchFrame } from './watch-frame.ts';
export { decodeFrame, encodeFrame, formatPosition, parsePosition } from './wire.ts';
