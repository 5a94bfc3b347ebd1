/** Retries, polling, batching and draining for background work: jobs, event consumers and sagas. */

export { type BackoffPolicy, pauseMsAfter, retryAfterMsOf } from './backoff.ts';
export { Batcher } from './batcher.ts';
export { type Drainable, drainWithService } from './drain.ts';
export {
  checkHandler,
  checkWholeNumber,
  refuseDefinition,
  sharesTransaction,
  unknownOptions,
} from './options.ts';
export { Poller } from './poller.ts';
export { settlesWithin } from './settles.ts';
