/** Services as processes, for tests and benches. */

export {
  fastStartArguments,
  holdfastBin,
  nodeOutput,
  runNodeSync,
  spawnNode,
  steadyHost,
  TestFolder,
  TestProcess,
} from '../../../foundation/host/testing/index.ts';
export { freePort } from '../../../foundation/ports/index.ts';
export type { ServiceResponse } from './ask.ts';
export { ExperimentPageClient } from './experiment-page.ts';
export type { Machine } from './netns.ts';
export { type ExportedLog, type ExportedPoint, type ExportedSpan, OtlpSink } from './otlp-sink.ts';
export { ServiceProcess, type ServiceProcessOptions } from './process.ts';
export { RawConnection, type RawResponse } from './raw-connection.ts';
export { type ServiceUnderTest, startUnderTest } from './service-under-test.ts';
export { mayMount, SmallDisk } from './small-disk.ts';
export { until } from './until.ts';
