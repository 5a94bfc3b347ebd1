import path from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * Files of the quick tier that mostly wait for leases and timers. Most only call a shared suite, so by their
 * size they would start last, and the run would end with idle cores.
 */
const waitingQuickFiles = [
  'src/application/jobs/jobs.test.ts',
  'src/application/transactions/children/children.test.ts',
  'src/application/events/events.test.ts',
  'src/application/background/{background,messages,renames}.test.ts',
  'src/foundation/host/node/acceptance.test.ts',
  'systems/barbershop/chat/{chat,user-changes}.test.ts',
  'systems/barbershop/acceptance/upgrade.test.ts',
  'systems/kvs/links.test.ts',
];

/** Test files that run whole systems, installations or explorations. */
const longFiles = [
  'tools/package/*',
  'tools/start/*',
  'tools/docs/*.{e2e,browser}.*',
  '**/*.patroni.*',
  '**/*guide*.e2e.*',
  '**/{swarm,killed}.e2e.*',
  'src/cli/tests/{simulate,lab,examples-openapi}.e2e.*',
  'src/cli/tests/{console,console-services,front-page-demo}.*',
  'src/cli/serve/*.postgres.*',
  'src/application/transactions/**/*.{e2e,postgres}.*',
  'src/verification/simulate/{search,programs}/*.{e2e,postgres}.*',
  'systems/barbershop/**/*.{e2e,postgres,browser}.*',
  'simulations/*/**/*.{e2e,postgres}.*',
  'simulations/scenarios/*/scenario.test.ts',
  'src/cli/tests/systems.test.ts',
];

/** Most short files wait more than they compute, so they leave the CPU to a long file in the other worker. */
const shortFilesPerLongFile = 2;

function groupOf(file: string): 'waiting' | 'long' | 'other' {
  const matches = (pattern: string): boolean => path.matchesGlob(file, pattern);
  if (waitingQuickFiles.some(matches)) return 'waiting';
  return longFiles.some(matches) ? 'long' : 'other';
}

/**
 * Puts the waiting files first and the long files early, so that no worker is left alone with one at the end.
 * `pathOf` returns a path relative to the repository.
 */
export function inStartOrder<File>(files: readonly File[], pathOf: (file: File) => string): File[] {
  const { waiting = [], long = [], other = [] } = Object.groupBy(files, (file) => groupOf(pathOf(file)));
  const early = long.flatMap((file) => [file, ...other.splice(0, shortFilesPerLongFile)]);
  return [...waiting, ...early, ...other];
}

/** In a new checkout vitest knows no durations, and goes by the size of a file. */
export class LongFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root } = this.ctx.config;
    return inStartOrder(await super.sort(files), ({ moduleId }) => path.relative(root, moduleId));
  }
}
