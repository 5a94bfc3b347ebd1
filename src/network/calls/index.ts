export { addresseeHeader } from './addressee.ts';
export type {
  CallPreferences,
  Calls,
  CallsOptions,
  FetchInit,
  RequestOptions,
  ResponsePreferences,
} from './caller.ts';
export { createCalls } from './calls.ts';
export {
  CallContext,
  currentContext,
  currentTraceparent,
  previousAttemptsHeader,
  runInContext,
  type StartTrace,
  timeoutHeader,
} from './context.ts';
export type { Sending } from './core/attempt.ts';
export { Call } from './core/call.ts';
export type { Outcome, Verdict } from './core/events.ts';
export type { EndpointState, UpstreamState } from './core/explain.ts';
export type { Repeatability } from './core/repeatability.ts';

export {
  type Discovery,
  type DiscoveryView,
  fixedDiscovery,
  type Instance,
  type InstanceState,
  instanceAt,
} from './discovery.ts';
export { Exchange, failureOf, type Target } from './driver/exchange.ts';
export {
  type CallOptions,
  type Upstream,
  UpstreamDriver,
} from './driver/upstream.ts';
export type { AttemptEnded, CallEnded, CallsEvent } from './events.ts';
export type { GrpcConnections } from './grpc/connections.ts';
export { verdictOf as grpcVerdictOf } from './grpc/verdict.ts';

export { endToEndHeaders } from './http/end-to-end.ts';
export {
  CallResponse,
  type ResponseHeaders,
} from './http/response.ts';
export { loadUndiciPoolClass } from './http/undici.ts';
export { overrideResponse } from './http/verdict.ts';
export { limits } from './limits.ts';
export { takesForwarded } from './link/connections.ts';
export type { Balance, UpstreamPolicy } from './policy.ts';
export {
  formatTraceparent,
  newTraceId,
  parseTraceparent,
  type TraceContext,
} from './trace.ts';
