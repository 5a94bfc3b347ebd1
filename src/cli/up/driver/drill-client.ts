import {
  type ActRequest,
  type ActResponse,
  ask,
  type DrillEvent,
  type DrillRequest,
  type FaultPlan,
  type HealResponse,
  openResponse,
  paths,
  type StopResponse,
} from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';
import { actWaitMs } from './act-wait.ts';

/** The drill operations of a running `up`. */
export interface DrillClient {
  /**
   * Starts a drill, which this process holds until it is stopped or the process exits. The signal is aborted
   * then. Rejects with `failed_precondition` if the drill cannot start now.
   */
  hold(request: DrillRequest): Promise<AbortSignal>;
  tell(event: DrillEvent): Promise<unknown>;
  /** Applies an action, as `holdfast kill` and similar commands do. It is rejected once the drill is over. */
  act(request: ActRequest): Promise<ActResponse>;
  /** Replaces all active faults with this plan. */
  impose(plan: FaultPlan): Promise<unknown>;
  /** Removes every fault that a drill may have injected. */
  heal(): Promise<HealResponse>;
  /** Stops the running drill, whichever client started it. Resolves when all faults are removed. */
  stop(): Promise<StopResponse>;
}

export function drillClient(port: number, key: string): DrillClient {
  const to = { port, key };
  const healWaitMs = limits.healMaxMs + limits.controlTimeoutMs;
  return {
    hold: (body) => hold(port, key, body),
    tell: (body) => ask({ ...to, path: paths.drillEvents, body, waitMs: limits.controlTimeoutMs }),
    act: (body) => ask({ ...to, path: paths.drillAct, body, waitMs: actWaitMs(body) }),
    impose: (body) => ask({ ...to, path: paths.drillFaults, body, waitMs: healWaitMs }),
    heal: () => ask({ ...to, path: paths.drillHeal, body: {}, waitMs: healWaitMs }),
    stop: () => ask({ ...to, path: paths.drillStop, body: {}, waitMs: healWaitMs }),
  };
}

async function hold(port: number, key: string, body: DrillRequest): Promise<AbortSignal> {
  const response = await openResponse({ port, key, path: paths.drill, body });
  const lost = new AbortController();
  response.on('close', () => lost.abort()).resume();
  return lost.signal;
}
