/**
 * Runs your own services in one process on virtual time, with crashes and lost messages chosen by a seed.
 *
 * ```ts
 * await simulate({
 *   services: [orders, payments],
 *   seeds: 500,
 *   workload: ({ client }) => client(Orders).place(order).catch(() => {}),
 *   async invariant({ database }) {
 *     const charges = await database('payments').selectFrom('charges').selectAll().execute();
 *     assert.ok(charges.length <= 1);
 *   },
 * });
 * ```
 */
export { type ProgramOptions, type SimulateOptions, simulate } from '../../operations/scenario/index.ts';
export {
  type Caller,
  defineScenario,
  type Exploration,
  type External,
  type FaultKind,
  type Finding,
  type ReceivedMail,
  type ReceivedRequest,
  type Scenario,
  type Simulated,
  type SimulateSummary,
  SimulationFailure,
} from '../../verification/simulate/index.ts';
