export { errorFromWire, isConnectionRefused, openResponse, requestJson, type WireError } from './ask.ts';
export type { ClientSample, DrillEvent, DrillPhase, DrillReport, DrillStep } from './drill-events.ts';
export { type ClusterAddresses, consoleTokenOf, registeredProcesses } from './registered.ts';
export {
  openTunnel,
  type ServedServiceList,
  servedServicesPath,
  spliceTunnel,
  tunnelBytesMax,
} from './tunnel.ts';
export {
  type ControlActionRequest,
  type ControlActionResponse,
  type ControlActionResult,
  controlPaths,
  type DrillRequest,
  type FaultPlan,
  type HealResponse,
  isProcessRowRunning,
  type ProcessAction,
  type ProcessEvent,
  type ProcessList,
  type ProcessRow,
  type ProcessState,
  processActions,
  processUrlOf,
  type ReportedState,
  reportedStates,
  type ShutdownResponse,
  type StopResponse,
  type SystemList,
  type SystemRow,
} from './wire.ts';
