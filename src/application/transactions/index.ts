/**
 * Transactions across services: sagas and two-phase commit, with the log in the service's own database.
 *
 * ```ts
 * const signUp = defineSaga('sign-up', z.object({ email: z.string() }))
 *   .remote('create-account', { service: 'accounts' })
 *   .sleep('first-week', 7 * 24 * 3_600_000)
 *   .step('send-tips', { run: ({ input, stepKey }) => sendTips(input.email, stepKey) });
 *
 * export default defineService({
 *   name: 'onboarding',
 *   database: { migrations: [] },
 *   async http(app, context) {
 *     const sagas = await openCoordinator(app, context, { signUp });
 *     app.post('/sign-up', async ({ body }) => ({ id: await sagas.signUp.start(body) }));
 *   },
 * });
 * ```
 */
export { withDates } from '../../foundation/schema/index.ts';
export type { SettledChild } from './children/define.ts';
export type { CoordinatorOptions, StartOptions, TransactionClient } from './coordinator/coordinator.ts';
export {
  openCoordinator,
  prepareCoordinator,
  type TransactionClients,
  type TransactionDefinitions,
} from './coordinator/open.ts';
export type { WaitOptions } from './coordinator/outcomes.ts';
export type { FoundSaga } from './coordinator/reader.ts';
export type { ChildrenProgress, TransactionDetails, TransactionStatus } from './coordinator/status.ts';
export { type Failure, type StepState, type TransactionState, transactionStates } from './core/record.ts';
export {
  defineSaga,
  defineTwoPhaseCommit,
  type Saga,
  type StepContext,
  type TransactionDefinition,
} from './define.ts';
export type { NotedTransaction, NotedVotes } from './describe-state.ts';
export { TransactionError } from './errors.ts';
export type { Action, ActionContext } from './participant/action.ts';
export type { Guard } from './participant/locks.ts';
export { openParticipant, prepareParticipant } from './participant/open.ts';
export {
  defineTransactionRoute,
  type RouteCaller,
  type RoutedRequest,
  type RouteRequest,
  serveTransactionRoutes,
  type TransactionRoute,
} from './route.ts';
export {
  childSagaMigrations,
  coordinatorMigrations,
  participantMigrations,
  transactionTablePrefix,
} from './schema.ts';
export { type HeldLocks, locksPath, transactionsPath } from './wire.ts';
