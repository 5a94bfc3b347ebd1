/** Retries, polling, batching, draining and lists for background work: jobs, event consumers and sagas. */

export { type BackoffPolicy, retryAfterMsOf, retryDelayMs } from './backoff.ts';
export { RowBatcher } from './batcher.ts';
export { type Abortable, type Drainable, drainWorkOnServiceDrain, stoppingError } from './drain.ts';
export { groupOfScope, groupScopeOptions, isStorableKey, storedKeyOf } from './groups.ts';
export { IdleBackoff } from './idle-backoff.ts';
export { explainMissingTransaction, withTransactionHint } from './missing-transaction.ts';
export {
  checkHandlerOptions,
  checkWholeNumber,
  mayBatchInOneTransaction,
  throwInvalidDefinition,
} from './options.ts';
export { type ListOrder, mergedPageSql, PageRequest, type PageSql, pageOptions } from './pages.ts';
export { PermanentError } from './permanent-error.ts';
export { BackgroundPoller } from './poller.ts';
export { settlesWithin } from './settles.ts';
export { epochMillisecondsOf, isDateOrInstant, millisecondsOf } from './times.ts';
