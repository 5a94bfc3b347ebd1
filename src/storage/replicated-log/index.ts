export type { WatchApplied } from './core/raft/applied-state.ts';
export type { Change, ChangeResult, ReadResult } from './core/raft/effects.ts';
export type { Member } from './core/raft/entry.ts';
export { generatedKeyPrefix } from './core/raft/requests.ts';
export type { Replica } from './core/replica.ts';
export type { NotedLogState } from './describe-state.ts';
export { type OpenedLog, openReplicatedLog, type ReplicatedLogOptions } from './driver/open.ts';
export {
  type Proposed,
  ReplicatedLog,
} from './driver/replicated-log.ts';
export type { LogEvent, LogStatus } from './driver/status.ts';
export { type LogBuffers, limits as replicatedLogLimits } from './limits.ts';
export type { StateMachine } from './machine.ts';
export { storedLogIdOf } from './stored-log-id.ts';
export { logVersions } from './version.ts';
