import path from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Test files that run whole systems, installations or explorations. */
const longFiles = [
  'tools/package/*',
  'tools/start/*',
  'tools/docs/*.{e2e,browser}.*',
  '**/*.patroni.*',
  '**/*guide*.e2e.*',
  '**/{swarm,killed}.e2e.*',
  'src/cli/{simulate,lab,examples-openapi}.e2e.*',
  'src/cli/{console,front-page-demo}.*',
  'src/cli/serve/*.postgres.*',
  'src/verification/simulate/{explore,programs}/*.{e2e,postgres}.*',
  'systems/barbershop/**/*.{e2e,postgres,browser}.*',
  'simulations/*/**/*.{e2e,postgres}.*',
];

/** Most short files wait more than they compute, so they leave the CPU to a long file in the other worker. */
const shortFilesPerLongFile = 2;

/**
 * Starts the long files early, so that no worker is left alone with one at the end. In a new checkout vitest
 * knows no durations, and goes by the size of a file.
 */
export class LongFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { long = [], other = [] } = Object.groupBy(await super.sort(files), ({ moduleId }) => {
      const file = path.relative(this.ctx.config.root, moduleId);
      return longFiles.some((pattern) => path.matchesGlob(file, pattern)) ? 'long' : 'other';
    });
    const early = long.flatMap((file) => [file, ...other.splice(0, shortFilesPerLongFile)]);
    return [...early, ...other];
  }
}
