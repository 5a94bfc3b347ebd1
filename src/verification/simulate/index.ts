/**
 * Explores and runs a scenario on a `SimulationPlan`, which lists the processes to simulate.
 * `operations/scenario` builds the plan.
 */

export { type OpenApiOrHarFile, readOpenApiOrHarFiles } from './calls/calls.ts';
export { pickRandomChoice } from './calls/generated/scalars.ts';
export { generateValueFromSchema } from './calls/generated/schema-values.ts';
export { AcceptEntrySchema, type AcceptList, updatedEntriesOf } from './findings/acceptance.ts';
export type { Exploration, Finding } from './findings/finding.ts';
export { limits as simulateLimits } from './primitives/limits.ts';
export { CallOutcomeCounter, fetchAndRecordOutcome } from './primitives/outcomes.ts';
export type { DatabaseSchemaSource } from './programs/migration/schema.ts';
export { nodeCommandsOf } from './programs/node-command.ts';
export {
  describeExplorationCoverage,
  describeExplorationFailures,
  failingFindingsOf,
} from './report/exploration.ts';
export { SimulationFailure } from './report/failure.ts';
export { formatJunitXml, type SuiteResult } from './report/junit.ts';
export {
  describeIncompleteRun,
  formatCounts,
  SeedResultTally,
  type SimulateSummary,
} from './report/summary.ts';
export type { Caller } from './run/call.ts';
export { createScenarioClient } from './run/client.ts';
export type { SimulationPlan } from './run/plan.ts';
export { defineScenario, type Scenario, type Simulated, scenarioOptions } from './run/scenario.ts';
export { unsimulatedReply } from './run/unsimulated.ts';
export { type ExplorationShard, mergeExplorations } from './search/shards.ts';
export type { PassingSeedResult } from './seeds/result.ts';
export { BaselineReleaseFailedError } from './seeds/rollout/rollouts.ts';
export type { ReplayTarget } from './settings.ts';
export {
  Simulation,
  virtualizeNodeAndPlatform,
} from './simulation.ts';
export { simulatedDatabaseUrl } from './stores/postgres/address.ts';
export { PostgresServerUnusableError } from './stores/postgres/errors.ts';
export type { ReceivedMail } from './stores/smtp/mail.ts';
export { isConnectionMessage } from './world/confinement/connections.ts';
export { forkConfined } from './world/confinement/namespaces.ts';
export type { External, ReceivedRequest } from './world/externals.ts';
export type { SimulatedProgram } from './world/program.ts';
export { type FaultKind, faultKinds } from './world/world.ts';
