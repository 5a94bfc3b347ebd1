import { ReplicaProgressTracker } from './claims.ts';
import { ReplicatedMembership } from './members.ts';
import { IncarnationToNodeMap } from './nodes.ts';
import type { CausalRecordId, StoreRecord } from './record.ts';
import { LastWriterWinsTable } from './table.ts';
import { advanceVersionVector } from './vector.ts';

/** The effect of applying a record on its key. */
export interface RecordApplyResult {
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
  readonly applied = new Map<string, number>();
  readonly table = new LastWriterWinsTable();
  readonly members = new ReplicatedMembership();
  readonly nodes = new IncarnationToNodeMap();
  readonly claims = new ReplicaProgressTracker();
  /** The highest hybrid logical timestamp of any record. */
  stampMax = 0;

  covers(dot: CausalRecordId): boolean {
    return this.nodes.covers(this.applied, dot);
  }

  coversAll(dots: readonly CausalRecordId[]): boolean {
    for (const dot of dots) if (!this.covers(dot)) return false;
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

  #claim(record: CausalRecordId & Pick<StoreRecord, 'dependencies'>): void {
    this.claims.add(record, record.dependencies);
    this.forgetEnded();
  }

  /**
   * Drops the progress report history of incarnations that have ended. That includes the incarnation of a
   * node that lost its address through a disk wipe or a removal, because it reports nothing until it has
   * joined as a new node.
   */
  forgetEnded(): void {
    const bound = this.members.boundNodes();
    this.claims.forget((claimer) => {
      const node = this.nodes.nodeOf(claimer);
      return this.nodes.isOver(claimer) || (node !== undefined && !bound.has(node));
    });
  }

  /**
   * Recomputes which records all members are known to have applied (the stable vector), and drops the data
   * that was kept only for lagging members. No record is stable while a member's address has no node bound to
   * it, or while a member has reported a record that is missing here. That record may be a write that only a
   * tombstone keeps from taking effect.
   */
  settle(): boolean {
    const speakers: string[] = [];
    for (const { binding } of this.members.present()) {
      const origin = binding.node === undefined ? undefined : this.nodes.current(binding.node);
      if (origin === undefined) return false;
      if (!this.claims.isWithin(origin, this.applied)) return false;
      speakers.push(origin);
    }
    for (const { presence } of this.members.all()) {
      if (!presence.present && !this.#isClaimedByAll(presence.by, speakers)) return false;
    }
    return this.claims.settle(speakers);
  }

  /**
   * Whether all these members have seen a removal. Until then one of them may still accept and forward the
   * removed replica's records, so nothing becomes stable.
   */
  #isClaimedByAll({ origin, sequence }: CausalRecordId, speakers: readonly string[]): boolean {
    if (origin === '') return true;
    return speakers.every(
      (speaker) => this.claims.covered(speaker, this.claims.latest(speaker), origin) >= sequence,
    );
  }
}
