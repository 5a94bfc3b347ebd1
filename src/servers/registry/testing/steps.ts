import type { Instance, InstanceState } from '../../../network/calls/index.ts';

/** The states that each incarnation goes through. Steps are numbered uniquely across incarnations. */
const states: readonly (InstanceState | 'gone')[] = ['starting', 'ready', 'draining', 'gone'];

export const churnTestServiceName = 'many';

export const initialInstanceLifecycleStep = states.indexOf('ready');

export function stateAtLifecycleStep(step: number): InstanceState | 'gone' {
  return states[step % states.length] as InstanceState | 'gone';
}

/** Returns the last step of the incarnation that `step` belongs to. */
export function lastLifecycleStepOfIncarnation(step: number): number {
  return step - (step % states.length) + states.indexOf('gone');
}

/** Returns the instance at a step where it is registered. Its weight encodes the incarnation's number. */
export function instanceAtLifecycleStep(step: number, number: number, incarnation: string): Instance {
  const life = Math.floor(step / states.length);
  const state = stateAtLifecycleStep(step);
  return {
    id: String(number).padStart(6, '0'),
    incarnation,
    host: '127.0.0.1',
    port: 10_000 + number,
    state: state === 'gone' ? 'draining' : state,
    weight: 1 + life,
    metadata: { life: String(life) },
  };
}

export function lifecycleStepOf({ state, metadata }: Instance): number {
  return Number(metadata?.life) * states.length + states.indexOf(state);
}
