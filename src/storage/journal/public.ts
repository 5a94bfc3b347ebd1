// What users import as `holdfast/journal`.
export {
  AppendQueue,
  type Damage,
  describeDamage,
  type Journal,
  type JournalEvent,
  type JournalOptions,
  type OpenFailure,
  type OpenOutcome,
  openJournal,
  type Recovered,
  type Replay,
  type SnapshotSource,
} from './index.ts';
