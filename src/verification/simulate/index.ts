/**
 * Explores and runs a scenario on a `SimulationPlan`, which lists the processes to simulate.
 * `operations/scenario` builds the plan.
 */

export type { Caller } from './calls/call.ts';
export { connectClient } from './client.ts';
export type { External, ReceivedRequest } from './externals.ts';
export { pickRandomChoice } from './generated/scalars.ts';
export { generateValue } from './generated/schema-values.ts';
export { limits as simulateLimits } from './limits.ts';
export { CallOutcomeCounter, recordFetch } from './outcomes.ts';
export { simulatedDatabaseUrl } from './postgres/address.ts';
export { ServerUnusableError } from './postgres/errors.ts';
export { type RequestSourceFile, readRequestSourceFiles } from './programs/calls.ts';
export type { SchemaSource } from './programs/migration/schema.ts';
export { nodeCommandsOf } from './programs/node-command.ts';
export type { SimulatedProgram, SimulationPlan } from './programs.ts';
export { describeCoverage, describeFailures, failingFindingsOf } from './report/exploration.ts';
export { SimulationFailure } from './report/failure.ts';
export type { Exploration, Finding } from './report/finding.ts';
export { formatJunitXml, type SuiteResult } from './report/junit.ts';
export { formatCounts, SeedResultTally, type SimulateSummary } from './report/summary.ts';
export { OldReleaseFailsError } from './rollout/rollouts.ts';
export { defineScenario, type Scenario, type Simulated } from './scenario.ts';
export { type ReplayTarget, type SeedResult, Simulation, virtualizeNodeAndPlatform } from './simulation.ts';
export type { ReceivedMail } from './smtp/mail.ts';
export { type FaultKind, faultKinds } from './world.ts';
