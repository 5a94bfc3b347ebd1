/** Plays a scenario on a plan of processes, with faults. `operations/scenario` makes the plan. */

export { connectClient } from './client.ts';
export type { External, ReceivedRequest } from './externals.ts';
export { Inputs } from './generated/inputs.ts';
export { generatedScenario } from './generated/scenario.ts';
export { limits as simulateLimits } from './limits.ts';
export { Outcomes, recordFetch } from './outcomes.ts';
export { simulatedDatabaseUrl } from './postgres/address.ts';
export { ServerUnusable } from './postgres/errors.ts';
export type { SchemaSource } from './programs/migration/schema.ts';
export { nodeCommandsOf } from './programs/node-command.ts';
export type { Plan, Program } from './programs.ts';
export { SimulationFailure } from './report.ts';
export { defineScenario, type Scenario, type Simulated } from './scenario.ts';
export { type SeedResult, Simulation, virtualize } from './simulation.ts';
export type { ReceivedMail } from './smtp/mail.ts';
export { listOf, type SimulateSummary, Tally } from './summary.ts';
export { type FaultKind, faultKinds } from './world.ts';
