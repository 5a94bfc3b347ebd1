export {
  CausalHistory,
  type CausalOperation,
  type CausalSession,
  type CausalVerdict,
  type CausalViolation,
  checkCausal,
  type FinalState,
  type Mark,
  type Outcome,
  type ViolationKind,
} from './causal/index.ts';
export type {
  /** @deprecated Use `Completion`. */
  Completion as Answer,
  /** @deprecated Use `KnownOutput`. */
  KnownOutput as Answered,
} from './linearizable/index.ts';
export {
  type Completion,
  type CounterExample,
  checkLinearizable,
  type Effect,
  type KeyValueInput,
  type KnownOutput,
  keyValueModel,
  type LinearizabilityOptions,
  type LinearizabilityVerdict,
  type Model,
  type RegisterInput,
  type RegisterOutput,
  type RegisterValue,
  registerModel,
  type TicketOutput,
  type TimedOperation,
  ticketModel,
} from './linearizable/index.ts';
export {
  type Append,
  checkLog,
  type FinalLog,
  type LogCheckOptions,
  type LogEntry,
  type LogHistory,
  type LogVerdict,
  type LogViolation,
  type LogViolationKind,
  type NumberRead,
} from './log/index.ts';
export {
  type AppliedRecord,
  type ReplicaState,
  ReplicasChecker,
  type Tombstone,
} from './replicas/checker.ts';
