export {
  errorFromWire,
  isConnectionRefused,
  requestJson,
  sendControlRequest,
  type WireError,
} from './ask.ts';
export type {
  DrillClientStatsSample,
  DrillEvent,
  DrillPhase,
  DrillReport,
  DrillStep,
} from './drill-events.ts';
export { type ClusterAddresses, consoleTokenOf, registeredProcesses } from './registered.ts';
export {
  type HostedServiceList,
  hostedServicesPath,
  openTunnel,
  pipeSocketThroughTunnel,
  tunnelBytesMax,
} from './tunnel.ts';
export {
  type ClearFaultsResponse,
  type ControlActionRequest,
  type ControlActionResponse,
  type ControlActionResult,
  controlPaths,
  type DrillRequest,
  type FaultPlan,
  isProcessRowRunning,
  type ProcessAction,
  type ProcessEvent,
  type ProcessList,
  type ProcessRow,
  type ProcessState,
  processActions,
  processUrlOf,
  type ReportedState,
  type RunningSystemList,
  type RunningSystemSummary,
  reportedStates,
  type ShutdownResponse,
  type StopDrillResponse,
} from './wire.ts';
