/** What the background work of jobs and transactions shares. */

export { pauseMsAfter, retryAfterMsOf } from './backoff.ts';
export { Batcher } from './batcher.ts';
export { Poller } from './poller.ts';
export { settlesWithin } from './settles.ts';
