import { Claims } from './claims.ts';
import { Members } from './members.ts';
import { Nodes } from './nodes.ts';
import type { RecordId, StoreRecord } from './record.ts';
import { LastWriterWinsTable } from './table.ts';
import { advanceVersionVector } from './vector.ts';

/** The effect of applying a record on its key. */
export interface RecordApplyResult {
  /** Whether the key had a value before. */
  readonly existed: boolean;
}

const untouched: RecordApplyResult = { existed: false };

/**
 * The state that a replica has applied. It depends only on the set of records, not on their order within
 * causality, and knows nothing of disks, peers or time.
 *
 * Invariants: the applied records are causally closed; equal vectors imply equal keys, values and members.
 * @internal
 */
export class State {
  /** The version vector of the records that have taken effect. */
  readonly applied = new Map<string, number>();
  readonly table = new LastWriterWinsTable();
  readonly members = new Members();
  readonly nodes = new Nodes();
  readonly claims = new Claims();
  /** The highest hybrid logical timestamp of any record. */
  stampMax = 0;

  covers(id: RecordId): boolean {
    return this.nodes.covers(this.applied, id);
  }

  coversAll(ids: readonly RecordId[]): boolean {
    for (const id of ids) if (!this.covers(id)) return false;
    return true;
  }

  apply(record: StoreRecord): RecordApplyResult {
    advanceVersionVector(this.applied, record.origin, record.sequence);
    if (record.stamp > this.stampMax) this.stampMax = record.stamp;
    switch (record.kind) {
      case 'write':
        return this.table.apply(record);
      case 'claim':
        this.#claim(record);
        break;
      case 'opening':
        this.nodes.open(record);
        this.members.open(record);
        this.#claim(record);
        break;
      case 'member':
        this.members.change(record);
        this.forgetEnded();
        break;
    }
    return untouched;
  }

  #claim(record: RecordId & Pick<StoreRecord, 'dependencies'>): void {
    this.claims.add(record, record.dependencies);
    this.forgetEnded();
  }

  /**
   * Drops the claims of incarnations that have ended. That includes one whose node has lost its address
   * through a wiped disk or a removal. It claims everything again when it returns.
   */
  forgetEnded(): void {
    const bound = this.members.boundNodes();
    this.claims.forget((claimer) => {
      const node = this.nodes.nodeOf(claimer);
      return this.nodes.isOver(claimer) || (node !== undefined && !bound.has(node));
    });
  }

  /**
   * Recomputes which records are stable, and returns whether there are more. None becomes stable while a
   * member's address has no node bound to it, or while a member has claimed a record that is missing here.
   * That record may be a write that only a tombstone keeps from taking effect.
   */
  advanceStable(): boolean {
    const claimers: string[] = [];
    for (const { binding } of this.members.present()) {
      const origin = binding.node === undefined ? undefined : this.nodes.current(binding.node);
      if (origin === undefined) return false;
      if (!this.claims.isWithin(origin, this.applied)) return false;
      claimers.push(origin);
    }
    for (const { presence } of this.members.all()) {
      if (!presence.present && !this.#isClaimedByAll(presence.by, claimers)) return false;
    }
    return this.claims.advanceStable(claimers);
  }

  /**
   * Whether all these members have seen a removal. Until then one of them may still accept and forward the
   * removed replica's records, so nothing becomes stable.
   */
  #isClaimedByAll({ origin, sequence }: RecordId, claimers: readonly string[]): boolean {
    if (origin === '') return true;
    return claimers.every(
      (claimer) => this.claims.covered(claimer, this.claims.latest(claimer), origin) >= sequence,
    );
  }
}
