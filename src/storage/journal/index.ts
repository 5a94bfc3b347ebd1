export { AppendQueue } from './append-queue.ts';
export { type Damage, describeDamage } from './damage.ts';
export { DiskHealth } from './disk-health.ts';
export { type JournalEvent, makesRoom } from './events.ts';
export type { Journal, SnapshotOutcome } from './journal.ts';
export { limits as journalLimits } from './limits.ts';
export {
  type JournalOptions,
  type OpenFailure,
  type OpenOutcome,
  openJournal,
  type Recovered,
} from './open.ts';
export { type JournalBeginning, journalPayloadsOf, peekJournal } from './peek.ts';
export type { Replay } from './recovery/recover.ts';
export type { SnapshotSource } from './snapshot-writer.ts';
