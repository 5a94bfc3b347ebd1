import { doublingMs } from '../../../foundation/std/index.ts';
import { limits } from '../primitives/limits.ts';
import { isFatalSimulationError, type SimulationRun } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import type { RolloutRecord } from './rollout/rollouts.ts';

export interface ScenarioRunResult {
  readonly run: SimulationRun;
  readonly failure?: { readonly error: unknown } | undefined;
  readonly rollout?: RolloutRecord | undefined;
}

export interface ScenarioRunOptions {
  /**
   * Whether to also wait for writes that the application defers with its own timers, which no table shows as
   * pending.
   */
  readonly isPatient: boolean;
  /** Runs in the client's process, after the setup and before any fault. */
  prepare?(): unknown;
}

/** Starts the system, runs the workload with fault injection, checks the invariant and closes the run. */
export async function runScenarioOnce(
  run: SimulationRun,
  scenario: Scenario,
  options: ScenarioRunOptions,
): Promise<ScenarioRunResult> {
  try {
    await playOpen(run, scenario, options).finally(() => run.close());
    return { run };
  } catch (error) {
    if (isFatalSimulationError(error)) throw error;
    return { run, failure: { error } };
  }
}

async function playOpen(
  run: SimulationRun,
  scenario: Scenario,
  { isPatient, prepare }: ScenarioRunOptions,
): Promise<void> {
  const { world, outcomes } = run;
  await run.start(scenario);
  if (prepare) await run.inClient('The preparation', prepare);

  world.faultsUntilMs = world.nowMs + limits.faultsMs;
  outcomes.isRecording = true;
  const result = await run.inClient('The workload', () => scenario.workload(run.simulated));
  outcomes.isRecording = false;
  world.busy();

  const endMs = Math.max(world.nowMs, world.faultsUntilMs) + (scenario.settleMs ?? limits.settleMs);
  const check = async (): Promise<void> => {
    if ((await scenario.invariant({ ...run.simulated, result })) === false)
      throw new Error('The invariant returned false.');
  };
  await run.inClient('The invariant', () => settle(run, endMs, isPatient, check));
}

/**
 * Checks the invariant when the services are idle, and again at growing intervals, because recovery may not
 * have run yet.
 */
async function settle(
  run: SimulationRun,
  endMs: number,
  isPatient: boolean,
  check: () => Promise<void>,
): Promise<void> {
  const { world, client } = run;
  for (const work of run.background.filter(({ recoversSlowly }) => recoversSlowly)) {
    while (world.nowMs < endMs && (await work.unfinished()).length > 0) await client.sleep(limits.quietMs);
  }
  await untilIdle(run, endMs, isPatient);
  world.faultsUntilMs = 0;
  world.onPoint = undefined;

  for (let failures = 0; ; failures++) {
    try {
      return await check();
    } catch (error) {
      if (world.nowMs >= endMs - 1) throw error;
    }
    await client.sleep(doublingMs(limits.quietMs, failures, endMs - world.nowMs));
    await untilIdle(run, endMs, true);
  }
}

/** Resolves after a time without writes and faults, which is short if no work is pending. */
async function untilIdle(run: SimulationRun, endMs: number, isPatient: boolean): Promise<void> {
  const { world, client } = run;
  const leftMs = (quietMs: number): number => Math.min(world.busyUntilMs + quietMs, endMs) - world.nowMs;

  while (leftMs(limits.quietMs) > 0.001) {
    await client.sleep(isPatient ? leftMs(limits.quietMs) : Math.max(leftMs(limits.idleMs), limits.idleMs));
    const mayBeIdle = !isPatient && leftMs(limits.idleMs) <= 0.001 && world.restarting.size === 0;
    if (mayBeIdle && (await run.unfinished()).length === 0 && leftMs(limits.idleMs) <= 0.001) return;
  }
}
