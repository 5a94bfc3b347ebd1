import { limits } from '../limits.ts';
import type { ReplicaEffect } from './events.ts';
import type { JournaledReplicaState } from './ledger.ts';
import { versionOf } from './record.ts';

export interface ReplicaGarbageCollectorOptions {
  readonly ledger: JournaledReplicaState;
  readonly emit: (effect: ReplicaEffect) => void;
}

/** Collects the data that was kept only for lagging members: tombstones, and records to forward. */
export class ReplicaGarbageCollector {
  readonly #options: ReplicaGarbageCollectorOptions;
  /** The earliest time for the next warning of each absent member. */
  readonly #warnAtMs = new Map<string, number>();
  /**
   * When to force a progress report, which announces what this replica has applied so that tombstones can be
   * collected. Undefined while there are no tombstones to collect.
   */
  #nudgeAtMs: number | undefined;
  #nudgeMs: number = limits.nudgeMs;

  constructor(options: ReplicaGarbageCollectorOptions) {
    this.#options = options;
  }

  /**
   * Collects the data that was kept only for lagging members, since more records may now be known to be
   * applied by all members.
   */
  settle(): void {
    const { ledger, emit } = this.#options;
    const { state, intake, isPublishing } = ledger;
    // The journal's record of a merge says what had been collected, so that must not change.
    if (isPublishing) return;

    if (state.settle()) {
      intake.log.trim(state.claims.stable);
      this.#nudgeMs = limits.nudgeMs;
      this.#nudgeAtMs = undefined;
    }
    if (this.#isTombstoneAwaited()) return;

    const tombstones = state.table.collect(state.claims.stable);
    if (tombstones > 0) emit({ type: 'report', report: { type: 'collected', tombstones } });
  }

  /** Whether an accepted write from outside the members could still lose to a stable tombstone. */
  #isTombstoneAwaited(): boolean {
    const { state, intake } = this.#options.ledger;
    const horizon = state.table.horizonAt(state.claims.stable);
    if (horizon === state.table.horizon) return false;

    return [...intake.waiting()].some(
      ({ record }) => record.kind === 'write' && versionOf(record).stamp <= horizon,
    );
  }

  /**
   * Whether garbage collection needs a forced progress report: tombstones remain, all members are reachable,
   * and nothing has advanced for a long time. That happens after a snapshot that held only progress reports,
   * because no replica acknowledges such a snapshot.
   */
  isStuck(nowMs: number, view: () => readonly string[]): boolean {
    const { table } = this.#options.ledger.state;
    if (table.tombstones === 0) this.#nudgeAtMs = undefined;
    else this.#nudgeAtMs ??= nowMs + this.#nudgeMs;
    if (this.#nudgeAtMs === undefined || nowMs < this.#nudgeAtMs) return false;
    this.#nudgeAtMs = undefined;
    if (this.#away(view()).length > 0) return false;
    this.#nudgeMs = Math.min(2 * this.#nudgeMs, limits.nudgeMsMax);
    return true;
  }

  /**
   * While tombstones are retained, warns periodically of each member that has been absent for
   * `absenceWarnMs`. Until then, it may still be starting.
   */
  warnOfHeld(nowMs: number, view: () => readonly string[]): void {
    const { ledger, emit } = this.#options;
    const { tombstones } = ledger.state.table;
    const absent = this.#away(view());

    for (const address of this.#warnAtMs.keys()) {
      if (!absent.includes(address)) this.#warnAtMs.delete(address);
    }

    for (const by of absent) {
      const warnAtMs = this.#warnAtMs.get(by);
      if (warnAtMs === undefined) {
        this.#warnAtMs.set(by, nowMs + limits.absenceWarnMs);
      } else if (nowMs >= warnAtMs && tombstones > 0) {
        this.#warnAtMs.set(by, nowMs + limits.warnEveryMs);
        emit({ type: 'report', report: { type: 'collection-held', by, tombstones } });
      }
    }
  }

  /** Returns the unreachable members for which tombstones are retained. */
  heldBy(view: () => readonly string[]): readonly string[] {
    return this.#options.ledger.state.table.tombstones === 0 ? [] : this.#away(view());
  }

  /** Returns the members that are not in `view`, the list of members considered alive. */
  #away(view: readonly string[]): string[] {
    const members = this.#options.ledger.state.members.present();
    return members.map(({ address }) => address).filter((address) => !view.includes(address));
  }
}
