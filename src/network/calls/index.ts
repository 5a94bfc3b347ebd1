export { addresseeHeader, misdirectionError as misdirection } from './addressee.ts';
export type {
  CallPreferences,
  Calls,
  CallsOptions,
  FetchInit,
  RequestOptions,
  ResponsePreferences,
  TransportOptions,
} from './caller.ts';
export { createCalls } from './calls.ts';
export {
  attemptHeader,
  CallContext,
  contextFromHeaders,
  currentContext,
  currentTraceparent,
  type IncomingHeaders,
  previousAttemptsHeader,
  readAttempt,
  runInContext,
  type StartTrace,
  timeoutHeader,
} from './context.ts';
export type { ChosenBy, PassedOver, Sending } from './core/attempt.ts';
export { Call } from './core/call.ts';
export type { Outcome, UpstreamEffect, UpstreamEvent, UpstreamReport, Verdict } from './core/events.ts';
export type { ChoiceState, EndpointState, UpstreamState } from './core/explain.ts';
export type { Repeatability } from './core/repeatability.ts';
export type { CallTerms } from './core/terms.ts';
export { UpstreamCore } from './core/upstream.ts';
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
  type UpstreamOptions,
} from './driver/upstream.ts';
export type { AttemptEnded, AttemptResult, CallEnded, CallsEvent, Detail } from './events.ts';
export type { GrpcConnections } from './grpc/connections.ts';
export { verdictOf as grpcVerdictOf } from './grpc/verdict.ts';
export { codingsOf, contentCodings, decodeWhole } from './http/content-coding.ts';
export { endToEndHeaders } from './http/end-to-end.ts';
export {
  CallResponse,
  type ResponseHeaders,
} from './http/response.ts';
export { overrideResponse } from './http/verdict.ts';
export { limits } from './limits.ts';
export { takesForwarded } from './link/connections.ts';
export type { Balance, UpstreamPolicy } from './policy.ts';
export {
  formatTraceparent,
  NewTrace,
  newSpanId,
  newTraceId,
  parseTraceparent,
  type TraceContext,
} from './trace.ts';
