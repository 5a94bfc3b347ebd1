import { doublingMs } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { versionOf } from '../data/record.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { View } from '../peers/view.ts';

export interface CollectorParts {
  readonly ledger: Ledger;
  readonly view: Pick<View, 'absent'>;
  readonly effects: Effects;
}

/** Drops what was kept only for lagging members, once it is stable: tombstones, and records in the log. */
export class Collector {
  readonly #parts: CollectorParts;
  /** The earliest time for the next warning of each absent member. */
  readonly #warnAtMs = new Map<string, number>();
  /** When collection counts as stuck. Undefined while there are no tombstones. */
  #stuckAtMs: number | undefined;
  #nudges = 0;

  constructor(parts: CollectorParts) {
    this.#parts = parts;
  }

  /** Call it whenever more records may have become stable. */
  collect(): void {
    const { ledger, effects } = this.#parts;
    const { state, delivery } = ledger;
    // The note of a merge says what had been collected, so that must not change.
    if (ledger.isInstalling) return;

    if (state.advanceStable()) {
      delivery.log.trim(state.claims.stable);
      this.#nudges = 0;
      this.#stuckAtMs = undefined;
    }
    if (this.#isTombstoneAwaited()) return;

    const tombstones = state.table.collect(state.claims.stable);
    if (tombstones > 0) effects.report({ type: 'collected', tombstones });
  }

  /**
   * Whether collection needs a new round of claims: tombstones remain, all members are alive, and nothing has
   * become stable for a long time. That can follow a snapshot that held only claims.
   */
  isStuck(nowMs: number): boolean {
    const { ledger, view } = this.#parts;
    if (ledger.state.table.tombstones === 0) this.#stuckAtMs = undefined;
    else this.#stuckAtMs ??= nowMs + doublingMs(limits.nudgeMs, this.#nudges, limits.nudgeMsMax);
    if (this.#stuckAtMs === undefined || nowMs < this.#stuckAtMs) return false;

    this.#stuckAtMs = undefined;
    if (view.absent(nowMs).length > 0) return false;

    this.#nudges += 1;
    return true;
  }

  /**
   * While there are tombstones, warns periodically of each member that has been absent for `absenceWarnMs`.
   * Until then, it may still be starting.
   */
  warnOfAbsent(nowMs: number): void {
    const { ledger, view, effects } = this.#parts;
    const { tombstones } = ledger.state.table;
    const absent = view.absent(nowMs);

    for (const address of this.#warnAtMs.keys()) {
      if (!absent.includes(address)) this.#warnAtMs.delete(address);
    }

    for (const by of absent) {
      const warnAtMs = this.#warnAtMs.get(by);
      if (warnAtMs === undefined) {
        this.#warnAtMs.set(by, nowMs + limits.absenceWarnMs);
      } else if (nowMs >= warnAtMs && tombstones > 0) {
        this.#warnAtMs.set(by, nowMs + limits.warnEveryMs);
        effects.report({ type: 'collection-held', by, tombstones });
      }
    }
  }

  /** Whether an accepted write from outside the members could still lose to a stable tombstone. */
  #isTombstoneAwaited(): boolean {
    const { state, delivery } = this.#parts.ledger;
    const horizon = state.table.horizonAt(state.claims.stable);
    if (horizon === state.table.horizon) return false;

    return [...delivery.waiting()].some(
      ({ record }) => record.kind === 'write' && versionOf(record).stamp <= horizon,
    );
  }
}
