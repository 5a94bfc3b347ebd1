export {
  type CausalVerdict,
  checkCausal,
  checkCausalPerKey,
} from './causal/check.ts';
export { CausalHistory, type CausalOperation } from './causal/history.ts';

export type { Mark } from './causal/recorder.ts';
export type { CausalSession, FinalState, Outcome } from './causal/session.ts';
export {
  checkLinearizable,
  type LinearizabilityOptions,
  type LinearizabilityVerdict,
} from './linearizable/check.ts';

export type { Model } from './linearizable/model.ts';
export { type KeyValueInput, keyValueModel } from './linearizable/models/key-value.ts';
export {
  type RegisterInput,
  type RegisterOutput,
  type RegisterValue,
  registerModel,
} from './linearizable/models/register.ts';
export { type TicketOutput, ticketModel } from './linearizable/models/tickets.ts';
export type { TimedOperation } from './linearizable/operation.ts';
export { checkLog, type LogCheckOptions, type LogVerdict } from './log/check.ts';
export type { Append, FinalLog, LogEntry, LogHistory, NumberRead } from './log/history.ts';
export type { LogViolation } from './log/violation.ts';
export {
  type ReplicaState,
  ReplicasChecker,
} from './replicas/checker.ts';
