/**
 * Explores and runs a scenario on a `Plan`, which lists the processes to simulate. `operations/scenario`
 * builds the plan.
 */

export type { Caller } from './calls/call.ts';
export { connectClient } from './client.ts';
export type { External, ReceivedRequest } from './externals.ts';
export { pick } from './generated/scalars.ts';
export { valueFor } from './generated/schema-values.ts';
export { limits as simulateLimits } from './limits.ts';
export { Outcomes, recordFetch } from './outcomes.ts';
export { simulatedDatabaseUrl } from './postgres/address.ts';
export { ServerUnusable } from './postgres/errors.ts';
export { type CallFile, readCalls } from './programs/calls.ts';
export type { SchemaSource } from './programs/migration/schema.ts';
export { nodeCommandsOf } from './programs/node-command.ts';
export type { Plan, Program } from './programs.ts';
export { describeCoverage, describeFailures, failuresOf } from './report/exploration.ts';
export { SimulationFailure } from './report/failure.ts';
export type { Exploration, Finding } from './report/finding.ts';
export { junitOf, type SuiteResult } from './report/junit.ts';
export { listOf, type SimulateSummary, Tally } from './report/summary.ts';
export { OldReleaseFails } from './rollout/rollouts.ts';
export { defineScenario, type Scenario, type Simulated } from './scenario.ts';
export { type Replayed, type SeedResult, Simulation, virtualize } from './simulation.ts';
export type { ReceivedMail } from './smtp/mail.ts';
export { type FaultKind, faultKinds } from './world.ts';
