import { MalformedBytes, must } from '../../../../foundation/std/index.ts';
import { encodeRaftJournalRecord, type RaftJournalRecord, type RaftSnapshotHeader } from '../../records.ts';
import type { LogEntry, LogPosition, Seat } from './entry.ts';
import { InMemoryLog } from './log.ts';
import { RaftMembership } from './membership.ts';

/** The paper's `currentTerm` and `votedFor`, which are stored together. */
export interface TermAndVote {
  readonly term: number;
  /** `nobody` is a vote that no candidate gets. A server casts it if it may have voted and forgotten. */
  readonly vote: number | 'nobody' | undefined;
}

export interface RaftPersistentStateOptions {
  readonly id: number;
  /** The membership at the first start. */
  readonly seats: readonly Seat[];
  /** Hands a record to the journal, which later confirms it with `durable`. */
  readonly append: (record: Uint8Array) => void;
  /** Maximum size of the entries in one record. */
  readonly batchBytesMax: number;
}

/**
 * The persistent state on all servers (figure 2): `currentTerm`, `votedFor` and the log, with the members
 * that the log names.
 *
 * The paper waits for the disk after each change. Here a change applies in memory at once, and goes to a
 * journal that makes its records durable in order. Whatever depends on a change waits with `whenDurable`.
 */
export class RaftPersistentState {
  readonly id: number;
  readonly log = new InMemoryLog();
  readonly membership: RaftMembership;
  readonly #options: RaftPersistentStateOptions;
  #ballot: TermAndVote = { term: 0, vote: undefined };
  /** The last entry passed to the journal. */
  #written = 0;
  /** For each record that is not durable yet, the index of its first entry, if it holds entries. */
  readonly #inFlight: (number | undefined)[] = [];
  readonly #waiting: { readonly records: number; readonly run: () => void }[] = [];
  /** Records that have become durable since the start. */
  #durable = 0;
  /** The value of `#durable` at which the current term and vote are durable. */
  #ballotRecords = 0;

  constructor(options: RaftPersistentStateOptions, membership = new RaftMembership(options.seats)) {
    this.id = options.id;
    this.#options = options;
    this.membership = membership;
  }

  get ballot(): TermAndVote {
    return this.#ballot;
  }

  /** The paper's `currentTerm`. */
  get term(): number {
    return this.#ballot.term;
  }

  get hasUnwritten(): boolean {
    return this.#written < this.log.lastIndex;
  }

  /** The number of `whenDurable` callbacks that wait for the disk. */
  get waiting(): number {
    return this.#waiting.length;
  }

  get isAllDurable(): boolean {
    return this.#inFlight.length === 0;
  }

  get isBallotDurable(): boolean {
    return this.#durable >= this.#ballotRecords;
  }

  /** The end of the durable part of the log. It takes the log's snapshot to be saved. */
  get lastDurable(): LogPosition {
    let index = this.#written;
    for (const firstIndex of this.#inFlight) {
      if (firstIndex !== undefined) index = Math.min(index, firstIndex - 1);
    }

    const { log } = this;
    if (index <= log.base.index) return log.base;
    return { index, term: must(log.termAt(index), 'the term of a written entry') };
  }

  /** Sets the term and the vote in it. */
  vote(ballot: TermAndVote): void {
    this.#ballot = ballot;
    this.appendRecord({ kind: 'ballot', ballot });
    this.#ballotRecords = this.#durable + this.#inFlight.length;
  }

  /** Puts an entry at the end of the log. It goes to the journal with the next `write`. */
  add(entry: LogEntry): void {
    this.log.append(entry);
    // A configuration applies as soon as it is in the log, whether committed or not (section 6).
    if (entry.kind === 'members') this.membership.change(this.log.lastIndex, entry.seats);
  }

  /** Deletes the entries from `index` on. The next `write` records this on disk. */
  truncate(index: number): void {
    this.log.truncate(index);
    this.membership.truncate(index);
    this.#written = Math.min(this.#written, index - 1);
  }

  /** Replaces the log with a snapshot. */
  reset({ base, seats }: Pick<RaftSnapshotHeader, 'base' | 'seats'>): void {
    this.log.reset(base);
    // A snapshot of no entries has only the members that were configured when it was taken.
    if (base.index > 0) this.membership.reset(base.index, seats);
    this.#written = base.index;
  }

  /** Appends to the journal the entries added since the last call. */
  write(): void {
    while (this.hasUnwritten) {
      const first = this.#written + 1;
      const entries = this.log.batch(first, this.#options.batchBytesMax);
      this.#written += entries.length;
      this.appendRecord({ kind: 'entries', first, entries });
    }
  }

  /** Calls `run` once everything appended so far is durable, immediately if it already is. */
  whenDurable(run: () => void): void {
    if (this.isAllDurable) run();
    else this.#waiting.push({ records: this.#durable + this.#inFlight.length, run });
  }

  /** Notes that the next `records` appended records are durable. */
  durable(records: number): void {
    this.#inFlight.splice(0, records);
    this.#durable += records;

    const firstWaiting = this.#waiting.findIndex((each) => each.records > this.#durable);
    const due = this.#waiting.splice(0, firstWaiting < 0 ? this.#waiting.length : firstWaiting);
    for (const { run } of due) run();
  }

  /** At a start, restores the term and vote that the journal holds. */
  replayBallot(ballot: TermAndVote): void {
    this.#ballot = ballot;
  }

  /**
   * At a start, replaces the entries from `first` on, skipping those that a snapshot covers. It may already
   * reflect records that follow it in the journal, because they were waiting for disk space. Such records are
   * replayed on a state that already includes them, and entries that the last such record truncated must not
   * reappear.
   */
  replayEntries(first: number, entries: readonly LogEntry[]): void {
    const { log } = this;
    const from = Math.max(first, log.base.index + 1);
    if (from > log.lastIndex + 1) throw new MalformedBytes('Entries of the log are missing.');
    if (from <= log.lastIndex) this.truncate(from);
    for (const entry of entries.slice(from - first)) {
      if (entry.term < log.last.term) break;
      this.add(entry);
    }
    this.#written = log.lastIndex;
  }

  protected appendRecord(record: RaftJournalRecord): void {
    this.#inFlight.push(record.kind === 'entries' ? record.first : undefined);
    this.#options.append(encodeRaftJournalRecord(record));
  }
}
