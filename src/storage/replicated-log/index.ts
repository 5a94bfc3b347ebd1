export type { WatchApplied } from './core/applied-state.ts';
export type { Member, Seat } from './core/entry.ts';
export type {
  Change,
  ChangeResult,
  /** @deprecated Use `ChangeResult`. */
  ChangeResult as ChangeAnswer,
  ReadResult,
  /** @deprecated Use `ReadResult`. */
  ReadResult as ReadAnswer,
  Report as LogReport,
} from './core/events.ts';
export type { Replica } from './core/replica.ts';
export type { NotedLogState } from './describe-state.ts';
export { type OpenedLog, openReplicatedLog, type ReplicatedLogOptions } from './driver/open.ts';
export {
  type FollowerLag,
  type LogEvent,
  type LogStatus,
  type Proposed,
  ReplicatedLog,
} from './driver/replicated-log.ts';
export { type LogBuffers, limits as replicatedLogLimits } from './limits.ts';
export type { StateMachine } from './machine.ts';
