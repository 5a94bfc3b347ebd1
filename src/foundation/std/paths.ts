// The paths of the platform routes that the console reads. They are defined here so that the console need not
// load the routes' handlers.

/** @internal `GET` returns `{ operations }`. */
export const operationsPath = '/_holdfast/api';

/**
 * All endpoints of events are below this path, and need the cluster key. `GET` returns `EventsStatus`.
 * @internal
 */
export const eventsPath = '/_holdfast/events';

/**
 * `GET` lists a coordinator's transactions, and `/<id>` shows one. `POST /<id>/retry` and `/cancel` act.
 * @internal
 */
export const transactionsPath = '/_holdfast/transactions';

/** The key locks of a participant in two-phase commits. */
export const locksPath = '/_holdfast/locks';

/** @internal All endpoints of jobs are below this path. `GET` returns `JobsStatus`. */
export const jobsPath = '/_holdfast/jobs';

/** @internal The slowest statements of an instance's database. */
export const statementsPath = '/_holdfast/database/statements';
