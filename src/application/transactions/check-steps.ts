import { HoldfastError } from '../../foundation/std/index.ts';
import { millisecondsOf } from '../background/index.ts';
import type { StepDefinition } from './define.ts';
import { limits } from './limits.ts';

/** Throws `invalid_argument` for steps that cannot make a saga or a two-phase commit. */
export function checkTransactionSteps(name: string, steps: readonly StepDefinition[]): void {
  const refuse = (problem: string): never => {
    throw new HoldfastError('invalid_argument', `The transaction ${name} ${problem}.`);
  };
  const names = steps.map((step) => step.name);
  const currentNames = steps.flatMap(({ currentName }) => currentName ?? []);
  const twice = [...names, ...currentNames].find((each, index, all) => all.indexOf(each) !== index);
  if (twice !== undefined) refuse(`has two steps named ${twice}`);

  for (const each of [name, ...names, ...currentNames, ...steps.map(({ action }) => action ?? name)]) {
    if (!/^[\w.-]{1,100}$/.test(each)) refuse(`has the name "${each}": use letters, digits, _, . and -`);
  }
  if (steps.length > limits.stepsMax) refuse(`has more than ${limits.stepsMax} steps`);
  const pivot = steps.findIndex((step) => step.pivot === true);
  for (const [index, step] of steps.entries()) {
    const about = `has a step ${step.name} that`;
    if ((step.kind === 'step' || step.kind === 'local') && typeof step.run !== 'function') {
      refuse(`${about} has no run function`);
    }
    if (step.kind === 'remote' && typeof step.service !== 'string') refuse(`${about} names no service`);
    if (step.pivot === true && index !== pivot) refuse('has two pivots');
    if (step.pivot === true && step.when !== undefined)
      refuse(`${about} is the pivot and cannot be skipped`);
    if (pivot >= 0 && index >= pivot && step.compensate !== undefined) {
      refuse(`${about} is not before the pivot, so its compensation would never run`);
    }
    if (![step.backoffMs, step.backoffMsMax].every((ms = 1) => Number.isSafeInteger(ms) && ms >= 1))
      refuse(`${about} needs whole numbers of 1 or more for backoffMs and backoffMsMax`);
    if (typeof step.waitMs === 'object') millisecondsOf(`The wait of the step ${step.name}`, step.waitMs);
    for (const option of ['attemptsMax', 'timeoutMs'] as const) {
      if (!((step[option] ?? 1) >= 1))
        refuse(`${about} has ${option} ${step[option]}: it must be 1 or more`);
    }
  }
}
