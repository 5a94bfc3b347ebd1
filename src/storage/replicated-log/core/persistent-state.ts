import { MalformedBytes, must } from '../../../foundation/std/index.ts';
import { encodeRaftJournalRecord, type RaftJournalRecord, type RaftSnapshotHeader } from '../records.ts';
import type { TermAndVote } from './ballot.ts';
import type { LogEntry, LogPosition, Seat } from './entry.ts';
import { LogIdentity } from './identity.ts';
import { InMemoryLog } from './log.ts';
import { PeerDurableWriteCounts } from './marks.ts';
import { RaftMembership } from './membership.ts';

/**
 * The applied index is stored among the marks, under an id that no member has. So it costs no write of its
 * own under load, and earlier releases can read the record.
 */
const appliedMarkId = 0;

/** A record that the journal has not made durable yet. */
interface PendingRecord {
  /** Whether it holds a vote or entries. */
  readonly isPromise: boolean;
  /** The index of its first entry, if it holds entries. */
  readonly firstIndex: number | undefined;
}

export interface RaftPersistentStateOptions {
  readonly id: number;
  /** The membership at the first start. */
  readonly seats: readonly Seat[];
  readonly append: (record: Uint8Array) => void;
  /** Maximum size of the entries in one record. */
  readonly batchBytesMax: number;
}

/**
 * Raft's persistent state (figure 2), and how much of it is durable. A change applies in memory at once. The
 * journal makes records durable in order, and code that depends on one waits with `whenDurable`.
 */
export class RaftPersistentState {
  readonly id: number;
  readonly log = new InMemoryLog();
  readonly membership: RaftMembership;
  readonly identity = new LogIdentity();
  marks = new PeerDurableWriteCounts();
  readonly #options: RaftPersistentStateOptions;
  #ballot: TermAndVote = { term: 0, vote: undefined };
  #owner: number | undefined;
  /** The last entry passed to the journal. */
  #written = 0;
  /** The number of votes and log entries that this replica has ever made durable. */
  #mark = 0;
  #inFlight: PendingRecord[] = [];
  #waiting: { readonly records: number; readonly run: () => void }[] = [];
  /** Records that have become durable since the start. */
  #durable = 0;
  /** The value of `#durable` at which the current term and vote are durable. */
  #ballotRecords = 0;

  constructor(options: RaftPersistentStateOptions) {
    this.id = options.id;
    this.#options = options;
    this.membership = new RaftMembership(options.seats);
  }

  get ballot(): TermAndVote {
    return this.#ballot;
  }

  get term(): number {
    return this.#ballot.term;
  }

  get mark(): number {
    return this.#mark;
  }

  /** The id of the replica that owns the journal, or undefined for a new journal. */
  get owner(): number | undefined {
    return this.#owner;
  }

  /** Whether the disk has never held a vote or an entry. */
  get isBlank(): boolean {
    return this.#ballot.term === 0 && this.log.lastIndex === 0;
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

  /** The end of the durable part of the log. It takes the log's snapshot to be saved. */
  get lastDurable(): LogPosition {
    let index = this.#written;
    for (const { firstIndex } of this.#inFlight) {
      if (firstIndex !== undefined) index = Math.min(index, firstIndex - 1);
    }

    const { log } = this;
    if (index <= log.base.index) return log.base;
    return { index, term: must(log.termAt(index), 'the term of a written entry') };
  }

  get isBallotDurable(): boolean {
    return this.#durable >= this.#ballotRecords;
  }

  /** The highest index that this replica is known to have applied, also before a restart. */
  get everApplied(): number {
    return this.marks.of(appliedMarkId);
  }

  /** Remembers that the entries up to `index` are committed, and binds to an id that they propose. */
  noteApplied(index: number): void {
    this.marks.hear(appliedMarkId, index);

    const { isBound, proposal } = this.identity;
    if (isBound || proposal === undefined || proposal.index > index) return;
    this.identity.boundId = proposal.logId;
    this.#append({ kind: 'bound', logId: proposal.logId });
  }

  /** Marks the journal as belonging to a replica. */
  begin(): void {
    if (this.#owner !== undefined) return;
    this.#owner = this.id;
    this.#append({ kind: 'owner', id: this.id });
  }

  vote(ballot: TermAndVote): void {
    this.#ballot = ballot;
    this.#append({ kind: 'ballot', ballot });
    this.#ballotRecords = this.#durable + this.#inFlight.length;
  }

  /**
   * Raises the count of durable votes and entries to `mark`, when peers remember a higher count than this
   * disk does.
   */
  countFrom(mark: number): void {
    if (mark <= this.#mark) return;
    this.#mark = mark;
    this.#append({ kind: 'marks', marks: new Map([...this.marks.all(), [this.id, mark]]) });
  }

  /** Puts an entry at the end of the log; it is written with the next `write`. */
  add(entry: LogEntry): void {
    this.log.append(entry);
    if (entry.kind !== 'members') return;

    const index = this.log.lastIndex;
    this.membership.change(index, entry.seats);
    if (entry.logId !== undefined) this.identity.proposal = { index, logId: entry.logId };
  }

  /** Truncates the log from `index` on. The next write records this on disk. */
  truncate(index: number): void {
    this.log.truncate(index);
    this.membership.truncate(index);
    if (index <= (this.identity.proposal?.index ?? 0)) this.identity.proposal = undefined;
    this.#written = Math.min(this.#written, index - 1);
  }

  /** Appends to the journal the entries added since the last call. */
  write(): void {
    while (this.hasUnwritten) {
      const first = this.#written + 1;
      const entries = this.log.batch(first, this.#options.batchBytesMax);
      this.#written += entries.length;
      this.#append({ kind: 'entries', first, entries });
    }
  }

  writeMarks(): void {
    this.#append({ kind: 'marks', marks: this.marks.take() });
  }

  /** Calls `run` once everything appended so far is durable, immediately if it already is. */
  whenDurable(run: () => void): void {
    const records = this.#durable + this.#inFlight.length;
    if (records === this.#durable) run();
    else this.#waiting.push({ records, run });
  }

  /** Marks the next `records` appended records as durable. */
  durable(records: number): void {
    for (const { isPromise } of this.#inFlight.splice(0, records)) if (isPromise) this.#mark++;
    this.#durable += records;
    const first = this.#waiting.findIndex((each) => each.records > this.#durable);
    for (const { run } of this.#waiting.splice(0, first < 0 ? this.#waiting.length : first)) run();
  }

  /** Replaces the log with another replica's snapshot. */
  reset(base: LogPosition, seats: readonly Seat[], logId?: number): void {
    this.identity.proposal = undefined;
    this.identity.boundId ??= logId;
    this.log.reset(base);
    // The members in a snapshot of no entries are only those of an earlier configuration.
    if (base.index > 0) this.membership.reset(base.index, seats);
    this.#written = base.index;
  }

  /** Returns the header of a snapshot of all entries up to `index`. */
  head(index: number): RaftSnapshotHeader {
    const { id, ballot, log, membership, marks } = this;
    return {
      id,
      ballot,
      // Includes the pending writes, because the snapshot takes effect only once those writes are durable.
      mark: this.#mark + this.#inFlight.filter(({ isPromise }) => isPromise).length,
      marks: marks.all(),
      base: { index, term: must(log.termAt(index), 'the term of what is applied') },
      seats: membership.seatsAt(index),
      logId: this.identity.boundId,
    };
  }

  replayHead(head: RaftSnapshotHeader): void {
    this.#owner = head.id;
    this.#ballot = head.ballot;
    this.#mark = head.mark;
    this.marks = new PeerDurableWriteCounts(head.marks);
    this.reset(head.base, head.seats, head.logId);
  }

  replay(record: RaftJournalRecord): void {
    switch (record.kind) {
      case 'owner':
        this.#owner = record.id;
        break;
      case 'ballot':
        this.#ballot = record.ballot;
        this.#mark++;
        break;
      case 'bound':
        this.identity.boundId = record.logId;
        break;
      case 'marks':
        this.marks = new PeerDurableWriteCounts(record.marks);
        this.#mark = Math.max(this.#mark, record.marks.get(this.id) ?? 0);
        break;
      case 'entries':
        this.replayEntries(record.first, record.entries);
        this.#mark++;
        break;
    }
  }

  /**
   * Replaces the entries from `first` on, skipping entries that a snapshot covers. A snapshot may already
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

  #append(record: RaftJournalRecord): void {
    this.#inFlight.push({
      isPromise: record.kind === 'ballot' || record.kind === 'entries',
      firstIndex: record.kind === 'entries' ? record.first : undefined,
    });
    this.#options.append(encodeRaftJournalRecord(record));
  }
}
