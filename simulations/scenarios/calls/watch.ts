import type { Outcome, UpstreamDriver } from '../../../src/network/calls/index.ts';

export type UpstreamStateMachine = UpstreamDriver['core'];
export type ObservedUpstreamEndpoint = UpstreamStateMachine['fleet']['eligible'][number];
export type UpstreamInputEvent = Parameters<UpstreamStateMachine['step']>[0];
export type UpstreamOutputEffect = ReturnType<UpstreamStateMachine['step']>[number];
export type ObservedCallAttempt = Extract<UpstreamOutputEffect, { type: 'send' }>['attempt'];
export type ObservedUpstreamCall = ObservedCallAttempt['call'];

/** The state of an instance before a step. */
export interface UpstreamEndpointSnapshot {
  readonly isEligible: boolean;
  readonly isGone: boolean;
  readonly state: ObservedUpstreamEndpoint['breaker']['state'];
  readonly epoch: number;
  readonly isProbing: boolean;
  readonly probeAtMs: number;
  readonly avoidUntilMs: number;
  readonly good: number;
  readonly bad: number;
  readonly badInARow: number;
  readonly latencyMs: number;
}

/** One transition of the client's state machine: its event, its effects and the previous state. */
export interface UpstreamTransition {
  readonly core: UpstreamStateMachine;
  readonly event: UpstreamInputEvent;
  readonly effects: readonly UpstreamOutputEffect[];
  readonly nowMs: number;
  readonly before: ReadonlyMap<ObservedUpstreamEndpoint, UpstreamEndpointSnapshot>;
  /** The retries charged to the budget in this step. */
  readonly spent: number;
  /** The attempts that ended in this step. An abandoned attempt has no outcome. */
  readonly ended: readonly {
    readonly attempt: ObservedCallAttempt;
    readonly outcome: Outcome | undefined;
  }[];
  /** The attempts in flight after the step, according to events and effects. */
  readonly inFlight: ReadonlySet<ObservedCallAttempt>;
}

export interface UpstreamInvariantCheck {
  stepped(step: UpstreamTransition): void;
}

/** Passes every later transition of the client's state machine to the invariant checks. */
export function attachInvariantChecks(
  core: UpstreamStateMachine,
  checks: readonly UpstreamInvariantCheck[],
): void {
  const inner = core.step.bind(core);
  const inFlight = new Set<ObservedCallAttempt>();
  core.step = (event) => {
    const before = standings(core, event);
    const budget = core.budget.left(event.nowMs);
    const effects = inner(event);
    const ended: { attempt: ObservedCallAttempt; outcome: Outcome | undefined }[] = [];
    if (event.type === 'outcome' && inFlight.delete(event.attempt)) ended.push(event);
    for (const effect of effects) {
      if (effect.type === 'send') inFlight.add(effect.attempt);
      if (effect.type !== 'abort' || !inFlight.delete(effect.attempt)) continue;
      ended.push({ attempt: effect.attempt, outcome: undefined });
    }
    const { nowMs } = event;
    const spent = budget - core.budget.left(nowMs);
    const step: UpstreamTransition = { core, event, effects, nowMs, before, spent, ended, inFlight };
    for (const check of checks) check.stepped(step);
    return effects;
  };
}

function standings(
  core: UpstreamStateMachine,
  event: UpstreamInputEvent,
): Map<ObservedUpstreamEndpoint, UpstreamEndpointSnapshot> {
  const before = new Map<ObservedUpstreamEndpoint, UpstreamEndpointSnapshot>();
  const { eligible, endpoints } = core.fleet;
  const add = (endpoint: ObservedUpstreamEndpoint | undefined): void => {
    if (endpoint === undefined || before.has(endpoint)) return;
    before.set(endpoint, standing(endpoint, eligible.includes(endpoint), event.nowMs));
  };
  for (const endpoint of endpoints.values()) add(endpoint);
  // Outcomes may still arrive for removed endpoints.
  if (event.type === 'outcome') add(event.attempt.endpoint);
  if (event.type === 'woken' || event.type === 'cancel') {
    add(event.call.first?.endpoint);
    add(event.call.second?.endpoint);
  }
  return before;
}

function standing(
  endpoint: ObservedUpstreamEndpoint,
  isEligible: boolean,
  nowMs: number,
): UpstreamEndpointSnapshot {
  const { breaker, recent, isGone, avoidUntilMs, latency } = endpoint;
  const { state, epoch, isProbing, probeAtMs } = breaker;
  const { good, bad, badInARow } = recent;
  const latencyMs = latency.at(nowMs);
  return {
    ...{ isEligible, isGone, avoidUntilMs, latencyMs },
    ...{ state, epoch, isProbing, probeAtMs },
    ...{ good, bad, badInARow },
  };
}

export function endpointInstanceId(endpoint: ObservedUpstreamEndpoint): string {
  return endpoint.instance.id;
}
