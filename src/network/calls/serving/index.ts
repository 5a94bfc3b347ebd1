// What a process needs to serve requests. Unlike the folder's index, it does not load the client.
export {
  addresseeHeader,
  isForAnotherService,
  mustEchoTargetServiceHeader,
  serviceNameEchoMetadata,
} from '../addressee.ts';
export {
  attemptHeader,
  CallContext,
  contextFromHeaders,
  currentContext,
  currentTraceparent,
  outsideRequestContext,
  previousAttemptsHeader,
  type ResponseHeadersSentFlag,
  readAttempt,
  runInContext,
  timeoutHeader,
} from '../context.ts';
export { fixedDiscovery, instanceAt } from '../discovery.ts';
export { codingsOf, contentCodings, decodeWhole } from '../http/content-coding.ts';
export {
  callLinkPreface,
  encodeLinkResponse,
  forwardingSupportMetadata,
  type LinkRequestFields,
  linkMessageKinds,
  linkOfferHeader,
  linkResponseTooLargeStatus,
  linkSupportMetadata,
  prefacedLinkSupportMetadata,
  rpcLinkLimits,
} from '../link/wire.ts';
export { ReplacedAttempts, replacedAttemptsPath } from '../replaced-attempts.ts';
export { NewTrace } from '../trace.ts';
export {
  describeCurrentResponse,
  noteStateOfCurrentResponse,
  recordEarlyEnd,
  recordRequestArrival,
  recordResponse,
} from './request-recorder.ts';
