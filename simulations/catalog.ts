import type { Scenario } from 'holdfast/simulator';
import { upstreamCallMutants } from './scenarios/calls/mutants.ts';
import { callsScenario } from './scenarios/calls/scenario.ts';
import { causalCopyScenario } from './scenarios/causal/copy-scenario.ts';
import { causalMergeScenario } from './scenarios/causal/merge-scenario.ts';
import {
  type CausalStoreMutant,
  causalCheckFailureTexts,
  causalCopyMutants,
  causalMergeMutants,
  causalRestartMutants,
  causalStoreMutants,
} from './scenarios/causal/mutants.ts';
import { causalRestartScenario } from './scenarios/causal/restart-scenario.ts';
import { causalStoreScenario } from './scenarios/causal/scenario.ts';
import { raftCheckFailureTexts, replicatedLogMutants } from './scenarios/log/mutants.ts';
import { logStories } from './scenarios/log/plan.ts';
import { logStoryScenario, replicatedLogScenario, restoredLogScenario } from './scenarios/log/scenario.ts';
import { type PlantedRegistryBug, plantedRegistryBugs } from './scenarios/registry/bugs.ts';
import { registryScenario } from './scenarios/registry/scenario.ts';
import { toystoreCheckFailureTexts, toystoreMutants } from './scenarios/toystore/mutants.ts';
import { toystoreScenario } from './scenarios/toystore/scenario.ts';

/** A scenario with a deliberate bug. Some seed must make it fail, or the scenario proves nothing. */
export interface PlantedBugScenario {
  readonly scenario: Scenario;
  /** Describes the deliberate bug. */
  readonly bug: string;
  /** Text that the failure must contain, if one particular check has to find the bug. */
  readonly foundBy?: string | undefined;
}

export const simulationScenarios: readonly Scenario[] = [
  registryScenario(),
  callsScenario(),
  causalStoreScenario(),
  causalRestartScenario(),
  causalCopyScenario(),
  causalMergeScenario(),
  replicatedLogScenario(),
  toystoreScenario(),
  restoredLogScenario(),
  ...logStories.map((story) => logStoryScenario(story)),
];

export const plantedBugScenarios: readonly PlantedBugScenario[] = [
  ...Object.entries(plantedRegistryBugs).map(([name, bug]) => ({
    scenario: registryScenario(name as PlantedRegistryBug),
    bug,
  })),
  ...upstreamCallMutants.map((mutant) => ({
    scenario: callsScenario(mutant),
    bug: mutant.bug,
    foundBy: `${mutant.rule}: `,
  })),
  ...plantInCausalStore(causalStoreScenario, causalStoreMutants),
  ...plantInCausalStore(causalRestartScenario, causalRestartMutants),
  ...plantInCausalStore(causalCopyScenario, causalCopyMutants),
  ...plantInCausalStore(causalMergeScenario, causalMergeMutants),
  ...replicatedLogMutants.map((mutant) => ({
    scenario:
      mutant.story === undefined ? replicatedLogScenario(mutant) : logStoryScenario(mutant.story, mutant),
    bug: mutant.bug,
    foundBy: raftCheckFailureTexts[mutant.foundBy],
  })),
  ...toystoreMutants.map((mutant) => ({
    scenario: toystoreScenario(mutant),
    bug: mutant.bug,
    foundBy: toystoreCheckFailureTexts[mutant.foundBy],
  })),
];

function plantInCausalStore(
  scenarioWith: (mutant: CausalStoreMutant) => Scenario,
  mutants: readonly CausalStoreMutant[],
): PlantedBugScenario[] {
  return mutants.map((mutant) => ({
    scenario: scenarioWith(mutant),
    bug: mutant.bug,
    foundBy: causalCheckFailureTexts[mutant.foundBy],
  }));
}

/** Returns the scenario or planted bug with this name. */
export function scenarioNamed(name: string): Scenario | undefined {
  const all = [...simulationScenarios, ...plantedBugScenarios.map(({ scenario }) => scenario)];
  return all.find((scenario) => scenario.name === name);
}

/** The default number of seeds. Short scenarios get more. */
export function defaultSeedCount({ name }: Scenario): number {
  return { calls: 10_000, causal: 2_000, log: 2_000, toystore: 2_000 }[name] ?? 100;
}

/** The name that selects all planted-bug scenarios (canaries) together. */
export const plantedBugSuiteName = 'canaries';

/**
 * A planted bug must be found within this many seeds. The rarest bug fails about one seed in several hundred.
 */
export const plantedBugSeedsMax = 1_000;
