import { limits } from '../limits.ts';
import type { JournaledReplicaState } from './ledger.ts';
import type { CausalRecordId, StoreRecord } from './record.ts';
import { advanceVersionVector, type VersionVector, versionVectorEntryOf } from './vector.ts';

/** A progress report (a record that announces what this replica has applied) that should be written now. */
export interface DueReplicaProgressReport {
  readonly dependencies: readonly CausalRecordId[];
  readonly isEcho: boolean;
}

/**
 * Schedules this replica's progress reports, which are records that announce what it has applied. A report is
 * written some time after any other kind of record, so that causal tokens shrink, logs are truncated and
 * tombstones are collected. Records become stable only after a second round, in which every member announces
 * that it has applied the first round's reports. No third round follows, so reports stop some time after the
 * last write.
 */
export class ReplicaProgressReportSchedule {
  readonly #ledger: JournaledReplicaState;
  /** The version vector that this incarnation last announced in a progress report. */
  #claimed = new Map<string, number>();
  /**
   * The kind of records applied since this replica last announced its version vector in a progress report.
   */
  #since: 'nothing' | 'claims' | 'records' = 'nothing';
  #lastMs = 0;

  constructor(ledger: JournaledReplicaState) {
    this.#ledger = ledger;
  }

  /**
   * Notes the first record of a new incarnation. Like a progress report, it announces everything that has
   * been applied so far.
   */
  opened(applied: VersionVector, nowMs: number): void {
    this.#claimed = new Map(applied);
    this.#since = 'nothing';
    this.#lastMs = nowMs;
  }

  applied(record: StoreRecord): void {
    if (record.kind === 'member') this.#repeatAll();
    if (record.kind !== 'claim') this.#since = 'records';
    else if (!record.isEcho && this.#since === 'nothing') this.#since = 'claims';
  }

  /**
   * Notes that a snapshot was applied. A snapshot without keys probably holds only progress reports. They
   * are echoed only while tombstones wait for that, because an echo can cause the next such snapshot.
   */
  leapt(keys: number): void {
    this.#repeatAll();
    const hasTombstones = this.#ledger.state.table.tombstones > 0;
    if (keys > 0) this.#since = 'records';
    else if (hasTombstones && this.#since === 'nothing') this.#since = 'claims';
  }

  /**
   * Makes the next report list the whole vector. The peers forget a node's reports while it is not a member,
   * and this replica may have been readmitted.
   */
  #repeatAll(): void {
    this.#claimed.clear();
  }

  /**
   * Forces a progress report to which every other replica responds with its own report. This restarts garbage
   * collection when no replica has another reason to report.
   */
  nudge(): void {
    this.#since = 'records';
  }

  get dueMs(): number {
    return this.#lastMs + limits.claimEveryMs;
  }

  /** Postpones the next progress report, because nothing can be written now. */
  postpone(nowMs: number): void {
    if (nowMs >= this.dueMs) this.#lastMs = nowMs;
  }

  /** Returns the progress report to write now, or undefined if none is needed or it is too early. */
  due(nowMs: number): DueReplicaProgressReport | undefined {
    if (nowMs < this.dueMs) return undefined;
    this.#lastMs = nowMs;
    if (this.#since === 'nothing') return undefined;
    const { intake, own } = this.#ledger;
    const dependencies: CausalRecordId[] = [];
    for (const [origin, sequence] of intake.accepted) {
      if (origin !== own.origin && sequence > versionVectorEntryOf(this.#claimed, origin)) {
        dependencies.push({ origin, sequence });
      }
    }
    return { dependencies, isEcho: this.#since === 'claims' };
  }

  claimed({ dependencies }: DueReplicaProgressReport): void {
    for (const { origin, sequence } of dependencies) advanceVersionVector(this.#claimed, origin, sequence);
    this.#since = 'nothing';
  }
}
