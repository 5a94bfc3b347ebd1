export { keyHeaders } from '../../foundation/cluster-key/index.ts';
export { decodeTextFile } from '../../foundation/text-files/index.ts';
export { callerOf } from '../../foundation/tls/index.ts';
export { currentTraceparent } from '../../network/calls/serving/index.ts';
export { type Allowed, callerCheck, checkClaim, everyService } from './access/callers.ts';
export {
  crossSiteCredentialsError,
  hasPassedPreflight,
  hasUnapprovedCredentials,
  isCrossSiteWrite,
  refuseCrossSite,
} from './access/cross-site.ts';
export { refuseShortKey } from './access/exposure.ts';
export { keyCheck } from './access/key.ts';
export { admitsLabClients, guardUnlessLab, isLabMode } from './access/lab.ts';
export { foreignHostMessage, isForeignHost } from './access/lab-host.ts';
export type { Colocation, NotificationRelay } from './colocation.ts';
export { defineService, type ServiceContext, type ServiceDefinition } from './define.ts';
export {
  defaultErrorBody,
  type ErrorBody,
  type ErrorResponse,
  refusal,
  toErrorResponse,
  wantsEnvelope,
} from './errors.ts';
export { acceptBodies } from './http/body.ts';
export { compressResponses, decompressBody } from './http/compression.ts';
export { EventStreams, formatEvent, startEventStream } from './http/event-stream.ts';
export { mount } from './http/mount.ts';
export { serveRoutes } from './http/serve-routes.ts';
export {
  type MessageStreamLine,
  messageStreamPath,
  watchedFileVariable,
} from './lifecycle/message-route.ts';
export { plaintextWarning } from './lifecycle/plaintext.ts';
export { runProcess } from './lifecycle/process.ts';
export { announcedHost } from './lifecycle/registration.ts';
export { type RunOptions, runService } from './lifecycle/run.ts';
export type { ColocatedService, RunningService, StartOptions } from './lifecycle/running.ts';
export { startColocated, startService } from './lifecycle/start.ts';
export { within } from './lifecycle/waiting.ts';
export type { ServiceLimits } from './limits.ts';
export { serviceLogger } from './logger.ts';
export type { Addresses } from './outbound/calls.ts';
export { internalPrefix, isAlwaysAnswered } from './paths.ts';
export { httpBaseUrlOf, listenOnPort, reachableHostOf } from './port/open-port.ts';
export { writeBatched } from './requests/batching.ts';
export {
  addEndpoints,
  type Endpoint,
  type EndpointHeaders,
  type EndpointRequest,
  type EndpointResponse,
  internalEndpoint,
} from './requests/endpoints.ts';
export type {
  AcceptWebSocket,
  DirectReply,
  DirectRoute,
  FrontPort,
  HttpFront,
  MakeFront,
} from './requests/front.ts';
export type { JsonRoute, JsonRouteRequest, JsonRouteResponse } from './requests/routes.ts';
export type { ForwardGrpc } from './requests/serving.ts';
export {
  isLoopback,
  parseEnvironment,
  type ServiceEnvironment,
  type Variables,
} from './settings/environment.ts';
export type { Setting, Settings } from './settings/settings.ts';
export { exitOnBadUsage } from './settings/usage.ts';
export { type Variable, variable } from './settings/variable.ts';
export { readVariables, type VariablesOf, type VariablesSchema } from './settings/variables.ts';
export { openDeclaredDatabase } from './storage/database.ts';
export { type DatabaseReport, databaseReportOf } from './storage/database-command.ts';
export { missingUrlChannelName, type PrivatePostgresReply } from './storage/postgres-only.ts';
export type { HandleMessage, ReceivedMessage } from './telemetry/messages.ts';
export type { EndedRequest, RequestTelemetry } from './telemetry/requests.ts';
