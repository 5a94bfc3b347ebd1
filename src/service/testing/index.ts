/** Services as processes, for tests and benches. */
export type { ServiceResponse } from './ask.ts';
export type { Machine } from './netns.ts';
export { OtlpSink, type ExportedLog, type ExportedPoint, type ExportedSpan } from './otlp-sink.ts';
export { freePort } from './ports.ts';
export { ServiceProcess, type ServiceProcessOptions } from './process.ts';
export { type RawResponse, RawConnection } from './raw-connection.ts';
export { type ServiceUnderTest, startUnderTest } from './service-under-test.ts';
export { mayMount, SmallDisk } from './small-disk.ts';
export { until } from './until.ts';
export type {
  /** @deprecated Use `ServiceResponse`. */
  ServiceResponse as Told,
} from './ask.ts';
export type {
  /** @deprecated Use `RawResponse`. */
  RawResponse as RawAnswer,
} from './raw-connection.ts';
export type {
  /** @deprecated Use `ExportedLog`. */
  ExportedLog as ToldLog,
  /** @deprecated Use `ExportedPoint`. */
  ExportedPoint as ToldPoint,
  /** @deprecated Use `ExportedSpan`. */
  ExportedSpan as ToldSpan,
} from './otlp-sink.ts';
