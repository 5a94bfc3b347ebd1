import path from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { committedDurationsFile, readDurations } from './durations.ts';

/**
 * Starts the longest files first, so that no worker is left alone with one at the end. The durations are
 * committed, because vitest knows none in a new checkout. Files that are not listed follow in vitest's order.
 */
export class LongestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const durations = readDurations(committedDurationsFile);
    const secondsOf = ({ moduleId }: TestSpecification): number =>
      durations[path.relative(this.ctx.config.root, moduleId).replaceAll('\\', '/')] ?? 0;

    return (await super.sort(files)).toSorted((a, b) => secondsOf(b) - secondsOf(a));
  }
}
