import { MalformedBytes } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { type VersionVector, versionVectorEntryOf } from '../data/vector.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { InstallNote, MergeBasis } from '../durable/notes.ts';
import { addPartialSnapshot, isPartialSnapshotEnough, mergeWholeSnapshot } from './merge.ts';
import { emptyStagedSnapshot, stageSnapshotChunk } from './staged.ts';

/**
 * Stores a peer's snapshot in the journal, chunk by chunk, and installs it when it is complete. Until the
 * note that installs it is durable, nothing refers to the chunks, so a broken transfer does no harm.
 */
export class SnapshotStaging {
  readonly #ledger: Ledger;
  #staged = emptyStagedSnapshot();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Whether the complete, partial snapshot can be added without a merge. */
  get isPartialEnough(): boolean {
    const { state, delivery } = this.#ledger;
    return isPartialSnapshotEnough(state, delivery.accepted, this.#staged);
  }

  begin(): void {
    this.discard();
    this.#ledger.appendNote({ note: 'stage-begins' });
  }

  /**
   * Stages a chunk and returns true if it was the last. Throws `MalformedBytes` for invalid data, including a
   * timestamp above `stampMax`.
   */
  add(chunk: Uint8Array, stampMax: number): boolean {
    stageSnapshotChunk(this.#staged, chunk, { group: this.#ledger.group, stampMax });
    const { trailer } = this.#staged;
    if (trailer !== undefined) this.#checkOrigins(trailer.applied);

    this.#ledger.appendNote({ note: 'stage', chunk });
    return trailer !== undefined;
  }

  discard(): void {
    this.#staged = emptyStagedSnapshot();
  }

  commitPartial(): void {
    this.#ledger.beginInstall({ note: 'add-partial' });
  }

  commitWhole(choices: Pick<MergeBasis, 'mark' | 'keepsInitialMembers'>): void {
    const { claims, table } = this.#ledger.state;
    const stable = new Map(claims.stable);
    this.#ledger.beginInstall({ note: 'merge', stable, horizon: table.horizonAt(stable), ...choices });
  }

  /** Makes the snapshot take effect, once the note of its commit is durable. Returns its number of keys. */
  install(note: InstallNote): number {
    const { state } = this.#ledger;
    const staged = this.#staged;
    this.discard();

    if (note.note === 'merge') {
      this.#ledger.endInstall(mergeWholeSnapshot(state, staged, note));
    } else {
      addPartialSnapshot(state, staged);
      this.#ledger.endInstall(state);
    }
    return staged.writes.length;
  }

  #checkOrigins(applied: VersionVector): void {
    const { own, ownSequence, delivery } = this.#ledger;
    if (versionVectorEntryOf(applied, own.origin) > ownSequence) {
      throw new MalformedBytes('A snapshot has more of this replica than it ever wrote.');
    }

    let origins = delivery.accepted.size;
    for (const origin of applied.keys()) if (!delivery.accepted.has(origin)) origins++;
    if (origins > limits.originsTakenMax) throw new MalformedBytes('There are more origins than can be.');
  }
}
