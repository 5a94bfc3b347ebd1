import type { Reporter, TestModule } from 'vitest/node';
import { measuredDurationsFile, readDurations, writeDurations } from './durations.ts';

/** Records how long each file took. The times in vitest's JSON report leave out a file's first hooks. */
export default class DurationReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const durations = { ...readDurations(measuredDurationsFile) };
    for (const module of modules) {
      if (module.state() !== 'passed') continue;
      durations[module.relativeModuleId] = Math.round(module.diagnostic().duration / 1_000);
    }
    writeDurations(measuredDurationsFile, durations);
  }
}
