import type { Scenario } from 'holdfast/simulator';
import { mutants as callsMutants } from './scenarios/calls/mutants.ts';
import { callsScenario } from './scenarios/calls/scenario.ts';
import { mutants as causalMutants, findings } from './scenarios/causal/mutants.ts';
import { causalScenario } from './scenarios/causal/scenario.ts';
import { findings as logFindings, mutants as logMutants } from './scenarios/log/mutants.ts';
import { logScenario } from './scenarios/log/scenario.ts';
import { type RegistryBug, registryBugs } from './scenarios/registry/bugs.ts';
import { registryScenario } from './scenarios/registry/scenario.ts';
import { findings as toystoreFindings, mutants as toystoreMutants } from './scenarios/toystore/mutants.ts';
import { toystoreScenario } from './scenarios/toystore/scenario.ts';

/** A scenario with a mistake planted in it: some seed must make it fail, or the scenario proves nothing. */
export interface Canary {
  readonly scenario: Scenario;
  /** Describes the deliberate bug. */
  readonly bug: string;
  /** Text that the failure must contain, if one particular check has to find the bug. */
  readonly foundBy?: string | undefined;
}

export const scenarios: readonly Scenario[] = [
  registryScenario(),
  callsScenario(),
  causalScenario(),
  logScenario(),
  toystoreScenario(),
];

export const canaries: readonly Canary[] = [
  ...Object.entries(registryBugs).map(([name, bug]) => ({
    scenario: registryScenario(name as RegistryBug),
    bug,
  })),
  ...callsMutants.map((mutant) => ({
    scenario: callsScenario(mutant),
    bug: mutant.bug,
    foundBy: `${mutant.rule}: `,
  })),
  ...causalMutants.map((mutant) => ({
    scenario: causalScenario(mutant),
    bug: mutant.bug,
    foundBy: findings[mutant.foundBy],
  })),
  ...logMutants.map((mutant) => ({
    scenario: logScenario(mutant),
    bug: mutant.bug,
    foundBy: logFindings[mutant.foundBy],
  })),
  ...toystoreMutants.map((mutant) => ({
    scenario: toystoreScenario(mutant),
    bug: mutant.bug,
    foundBy: toystoreFindings[mutant.foundBy],
  })),
];

/** The default number of seeds. Short scenarios get more. */
export function seedsByDefault({ name }: Scenario): number {
  return { calls: 10_000, causal: 2_000, log: 2_000, toystore: 2_000 }[name] ?? 100;
}

/** The name under which all canaries run together. */
export const allCanaries = 'canaries';

/** A canary must be found within this many seeds. The rarest fails one seed in some hundreds. */
export const canarySeedsMax = 1_000;
