export { keyHeaders } from '../../foundation/cluster-key/index.ts';
export { callerOf } from '../../foundation/tls/index.ts';
export { currentTraceparent } from '../../network/calls/serving/index.ts';
export { writeBatched } from './batching.ts';
export { acceptBodies } from './body.ts';
export { type Allowed, callerCheck, checkClaim, everyService } from './callers.ts';
export { compressResponses, decompressBody } from './compression.ts';
export { isCrossSiteWrite, refuseCrossSite } from './cross-site.ts';
export type { DatabaseReport } from './database-command.ts';
export { defineService, type ServiceContext, type ServiceDefinition } from './define.ts';
export {
  addEndpoints,
  type Endpoint,
  type EndpointHeaders,
  type EndpointRequest,
  type EndpointResponse,
  internalEndpoint,
} from './endpoints.ts';
export { isLoopback, parseEnvironment, type ServiceEnvironment, type Variables } from './environment.ts';
export type {
  /** @deprecated Use `ErrorResponse`. */
  ErrorResponse as ErrorAnswer,
} from './errors.ts';
export {
  defaultErrorBody,
  type ErrorBody,
  type ErrorResponse,
  refusal,
  toErrorResponse,
  /** @deprecated Use `toErrorResponse`. */
  toErrorResponse as answerTo,
  wantsEnvelope,
} from './errors.ts';
export { EventStreams, formatEvent, startEventStream } from './event-stream.ts';
export type {
  AcceptWebSocket,
  DirectReply,
  DirectRoute,
  FrontPort,
  HttpFront,
  MakeFront,
} from './front.ts';
export type { ForwardGrpc } from './grpc.ts';
export { internalPrefix, isAlwaysAnswered } from './health.ts';
export { keyCheck } from './key.ts';
export { isLabMode } from './lab.ts';
export type { ServiceLimits } from './limits.ts';
export { mount } from './mount.ts';
export { plaintextWarning } from './plaintext.ts';
export { type Addresses, announcedHost } from './registration.ts';
export { type RunOptions, runService } from './run.ts';
export type { RunningService, StartOptions } from './running.ts';
export type { Setting, Settings } from './settings.ts';
export { startService } from './start.ts';
export type { HandleMessage, ReceivedMessage } from './telemetry/messages.ts';
export type { EndedRequest, RequestTelemetry } from './telemetry/requests.ts';
export { exitOnBadUsage } from './usage.ts';
export { type Variable, variable } from './variable.ts';
export { readVariables, type VariablesOf, type VariablesSchema } from './variables.ts';
