export {
  type ErrorResponseJson,
  errorFromWire,
  isConnectionRefused,
  requestJson,
  sendControlRequest,
} from './ask.ts';
export type {
  DrillClientStatsSample,
  DrillEvent,
  DrillPhase,
  DrillReport,
  DrillStep,
} from './drill-events.ts';
export {
  type FrontPageSettings,
  frontPagePath,
  frontPageUrlOf,
  frontPageVariables,
  loadShowcase,
  watchedFileIn,
} from './front-page.ts';
export {
  askLocalServe,
  type LocalServeConsole,
  type LocalServeStatus,
  localServeAddress,
  localServePaths,
  localServeSocketPath,
} from './local-serve.ts';
export { type ClusterAddresses, consoleTokenOf, registeredProcesses } from './registered.ts';
export {
  type HostedServiceList,
  hostedServicesPath,
  openTunnel,
  pipeSocketThroughTunnel,
  tunnelMessageBytesMax,
} from './tunnel.ts';
export {
  type ClearFaultsResponse,
  type ControlActionRequest,
  type ControlActionResponse,
  type ControlActionResult,
  controlServerPaths,
  type DrillRequest,
  experimentDrillName,
  type FaultPlan,
  isListedProcessRunning,
  type ProcessAction,
  type ProcessEvent,
  type ProcessList,
  type ProcessState,
  type ProcessStatusRow,
  processActions,
  processUrlOf,
  type RunningSystemList,
  type RunningSystemSummary,
  type SelfReportedProcessState,
  type ShutdownResponse,
  type StopDrillResponse,
  selfReportedProcessStates,
} from './wire.ts';
