export { checkLog, type LogCheckOptions, type LogVerdict } from './check.ts';
export type { Append, FinalLog, LogEntry, LogHistory, NumberRead } from './history.ts';
export type { LogViolation, LogViolationKind } from './violation.ts';
