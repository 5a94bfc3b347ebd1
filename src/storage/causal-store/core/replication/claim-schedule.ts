import { limits } from '../../limits.ts';
import type { StoreRecord } from '../data/record.ts';
import {
  advanceVersionVector,
  versionVectorIncludesRecord,
  versionVectorToRecordIds,
} from '../data/vector.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Time } from '../events.ts';

/**
 * Writes this replica's claims, the records that say what it has applied. A claim follows some time after any
 * other kind of record, so that tokens shrink, logs are truncated and tombstones are collected.
 *
 * Stability takes a second round, so a replica responds to its peers' claims with an echo: a claim of claims.
 * Nobody responds to an echo, so the store goes quiet some time after the last write.
 */
export class ClaimSchedule {
  readonly #ledger: Ledger;
  /** What this incarnation has claimed so far. A claim lists only what is beyond that. */
  #claimed = new Map<string, number>();
  #next: 'nothing' | 'echo' | 'claim' = 'nothing';
  #lastMs = 0;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  get dueMs(): number {
    return this.#lastMs + limits.claimEveryMs;
  }

  /** An incarnation's opening claims everything that has been applied so far. */
  onOpening(nowMs: number): void {
    this.#claimed = new Map(this.#ledger.state.applied);
    this.#next = 'nothing';
    this.#lastMs = nowMs;
  }

  onApplied(record: StoreRecord): void {
    if (record.kind === 'member') this.#repeatAll();
    if (record.kind !== 'claim') this.requestClaim();
    else if (!record.isEcho) this.#requestEcho();
  }

  /**
   * A snapshot without keys probably holds only claims. They are echoed only while tombstones wait for that,
   * because an echo can cause the next such snapshot.
   */
  onSnapshot(keys: number): void {
    this.#repeatAll();
    if (keys > 0) this.requestClaim();
    else if (this.#ledger.state.table.tombstones > 0) this.#requestEcho();
  }

  /** Makes the next claim one that every peer echoes. */
  requestClaim(): void {
    this.#next = 'claim';
  }

  /** Writes at most one claim in each period, and none while the ledger takes no records. */
  writeIfDue({ nowMs, wallMs }: Time): void {
    if (nowMs < this.dueMs) return;
    this.#lastMs = nowMs;

    const ledger = this.#ledger;
    if (this.#next === 'nothing' || !ledger.takesRecords) return;

    const dependencies = versionVectorToRecordIds(ledger.delivery.accepted).filter(
      (id) => id.origin !== ledger.own.origin && !versionVectorIncludesRecord(this.#claimed, id),
    );
    ledger.write({
      ...ledger.nextHead(wallMs),
      kind: 'claim',
      dependencies,
      isEcho: this.#next === 'echo',
    });

    for (const { origin, sequence } of dependencies) advanceVersionVector(this.#claimed, origin, sequence);
    this.#next = 'nothing';
  }

  #requestEcho(): void {
    if (this.#next === 'nothing') this.#next = 'echo';
  }

  /**
   * Makes the next claim list the whole vector. The peers forget a node's claims while it is not a member,
   * and this replica may have been admitted again.
   */
  #repeatAll(): void {
    this.#claimed.clear();
  }
}
