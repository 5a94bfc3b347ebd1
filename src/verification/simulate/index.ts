/**
 * Explores and runs a scenario on a `SimulationPlan`, which lists the processes to simulate.
 * `operations/scenario` builds the plan.
 */

export type { Caller } from './calls/call.ts';
export { createScenarioClient } from './client.ts';
export { isConnectionMessage } from './confinement/connections.ts';
export { forkConfined } from './confinement/namespaces.ts';
export { type ExplorationShard, mergeExplorations } from './explore/shards.ts';
export type { External, ReceivedRequest } from './externals.ts';
export { pickRandomChoice } from './generated/scalars.ts';
export { generateValueFromSchema } from './generated/schema-values.ts';
export { limits as simulateLimits } from './limits.ts';
export { CallOutcomeCounter, fetchAndRecordOutcome } from './outcomes.ts';
export { simulatedDatabaseUrl } from './postgres/address.ts';
export { PostgresServerUnusableError } from './postgres/errors.ts';
export { type OpenApiOrHarFile, readOpenApiOrHarFiles } from './programs/calls.ts';
export type { DatabaseSchemaSource } from './programs/migration/schema.ts';
export { nodeCommandsOf } from './programs/node-command.ts';
export type { SimulatedProgram, SimulationPlan } from './programs.ts';
export { AcceptEntrySchema, type AcceptList, updatedEntriesOf } from './report/acceptance.ts';
export {
  describeExplorationCoverage,
  describeExplorationFailures,
  failingFindingsOf,
} from './report/exploration.ts';
export { SimulationFailure } from './report/failure.ts';
export type { Exploration, Finding } from './report/finding.ts';
export { formatJunitXml, type SuiteResult } from './report/junit.ts';
export {
  describeIncompleteRun,
  formatCounts,
  SeedResultTally,
  type SimulateSummary,
} from './report/summary.ts';
export { BaselineReleaseFailedError } from './rollout/rollouts.ts';
export { defineScenario, type Scenario, type Simulated } from './scenario.ts';
export type { PassingSeedResult } from './seeds/result.ts';
export type { ReplayTarget } from './settings.ts';
export {
  Simulation,
  virtualizeNodeAndPlatform,
} from './simulation.ts';
export type { ReceivedMail } from './smtp/mail.ts';
export { type FaultKind, faultKinds } from './world.ts';
