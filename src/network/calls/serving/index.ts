// What a process needs to serve requests. Unlike the folder's index, it does not load the client.
export {
  addresseeHeader,
  addresseeMetadata,
  isForAnotherService,
  mustEchoAddressee,
} from '../addressee.ts';
export {
  attemptHeader,
  CallContext,
  contextFromHeaders,
  currentContext,
  currentTraceparent,
  outsideRequestContext,
  previousAttemptsHeader,
  type ResponseState,
  readAttempt,
  runInContext,
  timeoutHeader,
} from '../context.ts';
export { fixedDiscovery, instanceAt } from '../discovery.ts';
export { codingsOf, contentCodings, decodeWhole } from '../http/content-coding.ts';
export {
  callLinkLimits,
  encodeResponse,
  forwardMetadata,
  type LinkRequestLines,
  linkKinds,
  linkMetadata,
  tooLargeStatus,
} from '../link/wire.ts';
export { ReplacedAttempts, replacedAttemptsPath } from '../replaced-attempts.ts';
export { NewTrace } from '../trace.ts';
