import { must } from '../../../foundation/std/index.ts';
import type { QuarantinedWrites } from '../replacing-joins/quarantine.ts';
import { planReplicaRejoin } from '../replacing-joins/rejoin.ts';
import { decodeCausalRecord } from '../wire.ts';
import type { StoreRecord } from './data/record.ts';
import { State } from './data/state.ts';
import { versionVectorIncludesRecord } from './data/vector.ts';
import type { RecoveredState } from './durable/ledger.ts';
import {
  decodeJournalNote,
  isJournalNote,
  type JournalNote,
  type RejoiningReplicaIdentity,
  type ReplicaIdentity,
} from './durable/notes.ts';
import { addPartialSnapshot, mergeWholeSnapshot } from './snapshots/merge.ts';
import { emptyStagedSnapshot, type StagedSnapshot, stageSnapshotChunk } from './snapshots/staged.ts';

/** Rebuilds a replica's state from its journal, before it starts. The methods throw `MalformedBytes`. */
export class JournalReplay implements RecoveredState {
  readonly #group: number;
  #state = new State();
  #identity: ReplicaIdentity | undefined;
  #staged = emptyStagedSnapshot();
  #quarantines: readonly QuarantinedWrites[] = [];

  constructor(group: number) {
    this.#group = group;
  }

  get state(): State {
    return this.#state;
  }

  get identity(): ReplicaIdentity | undefined {
    return this.#identity;
  }

  /** Writes that 0.8.0 or earlier quarantined and that, according to the journal, are not in a file yet. */
  get quarantines(): readonly QuarantinedWrites[] {
    return this.#quarantines;
  }

  /** Replays a chunk of the snapshot with which a compacted journal begins. */
  snapshotChunk(chunk: Uint8Array): void {
    if (isJournalNote(chunk)) {
      this.entry(chunk);
      return;
    }
    stageSnapshotChunk(this.#staged, chunk);
    if (this.#staged.trailer === undefined) return;

    const staged = this.#takeStaged();
    addPartialSnapshot(this.#state, staged);
    for (const { record } of staged.tail) this.#record(record);
  }

  /** Replays a record or a note. */
  entry(bytes: Uint8Array): void {
    if (isJournalNote(bytes)) this.#note(decodeJournalNote(bytes));
    else this.#record(decodeCausalRecord(bytes).record);
  }

  #record(record: StoreRecord): void {
    // Older records are already in the snapshot, which was taken while appends continued.
    if (!versionVectorIncludesRecord(this.#state.applied, record)) this.#state.apply(record);
  }

  #note(note: JournalNote): void {
    switch (note.note) {
      case 'identity':
        this.#identity = note;
        break;
      case 'initial-members':
        this.#state.members.addInitial(note.addresses);
        break;
      case 'stage-begins':
        this.#staged = emptyStagedSnapshot();
        break;
      case 'stage':
        stageSnapshotChunk(this.#staged, new Uint8Array(note.chunk));
        break;
      case 'add-partial':
        addPartialSnapshot(this.#state, this.#takeStaged());
        break;
      case 'merge':
        this.#state = mergeWholeSnapshot(this.#state, this.#takeStaged(), note);
        break;
      case 'replacing-join':
        this.#replacingJoin(note.rejoins);
        break;
      case 'quarantine-kept':
        this.#quarantines = this.#quarantines.filter(({ origin }) => origin !== note.origin);
        break;
    }
  }

  #replacingJoin(rejoins: RejoiningReplicaIdentity): void {
    if (this.#state.applied.has(rejoins.origin)) return;

    const was = must(this.#identity, 'an identity before a join');
    const becomes = { ...rejoins, group: this.#group };
    const { state, quarantined: writes } = planReplicaRejoin(this.#state, this.#takeStaged(), was, becomes);
    this.#identity = rejoins;
    this.#state = state;
    if (writes.length > 0) this.#quarantines = [...this.#quarantines, { origin: rejoins.origin, writes }];
  }

  #takeStaged(): StagedSnapshot {
    const staged = this.#staged;
    this.#staged = emptyStagedSnapshot();
    return staged;
  }
}
