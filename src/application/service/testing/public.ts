// What users import as `holdfast/service/testing`.
export {
  type ExportedLog,
  type ExportedPoint,
  type ExportedSpan,
  freePort,
  OtlpSink,
  RawConnection,
  type RawResponse,
  ServiceProcess,
  type ServiceProcessOptions,
  type ServiceResponse,
  type ServiceUnderTest,
  startUnderTest,
  until,
} from './index.ts';
