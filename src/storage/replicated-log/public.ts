// What users import as `holdfast/replicated-log`.
export {
  type Change,
  type ChangeResult,
  type LogStatus,
  type Member,
  type NotedLogState,
  type OpenedLog,
  openReplicatedLog,
  type Proposed,
  type ReadResult,
  ReplicatedLog,
  type ReplicatedLogOptions,
  type StateMachine,
} from './index.ts';
