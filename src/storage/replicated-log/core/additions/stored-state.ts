import { must } from '../../../../foundation/std/index.ts';
import type { RaftJournalRecord, RaftSnapshotHeader } from '../../records.ts';
import type { LogEntry } from '../raft/entry.ts';
import { RaftPersistentState, type RaftPersistentStateOptions } from '../raft/persistent-state.ts';
import { ConfiguredMembership } from './configured-membership.ts';
import { LogIdentity } from './identity.ts';
import { PeerDurableWriteCounts } from './marks.ts';

/**
 * The applied index is stored among the marks, under an id that no member has. So it costs no write of its
 * own under load, and earlier releases can read the record.
 */
const appliedMarkId = 0;

/**
 * Everything that a replica stores. To Raft's persistent state it adds which replica owns the journal, which
 * log it is (`identity.ts`), the counts that reveal a loss of data (`marks.ts`), and how far the log was ever
 * applied (`leader-conflicts.ts`).
 */
export class StoredState extends RaftPersistentState {
  override readonly membership: ConfiguredMembership;
  readonly identity = new LogIdentity();
  marks = new PeerDurableWriteCounts();
  #owner: number | undefined;
  #mark = 0;
  /** For each record that is not durable yet, whether it will raise the mark. */
  readonly #raisesMark: boolean[] = [];

  constructor(options: RaftPersistentStateOptions) {
    const membership = new ConfiguredMembership(options.seats);
    super(options, membership);
    this.membership = membership;
  }

  /** The number of records with a vote or with entries that this replica has ever made durable. */
  get mark(): number {
    return this.#mark;
  }

  /** The id of the replica that owns the journal, or undefined for a new journal. */
  get owner(): number | undefined {
    return this.#owner;
  }

  /** Whether the disk has never held a vote or an entry. */
  get isBlank(): boolean {
    return this.term === 0 && this.log.lastIndex === 0;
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
    this.appendRecord({ kind: 'bound', logId: proposal.logId });
  }

  /** Records that the journal belongs to this replica. */
  begin(): void {
    if (this.#owner !== undefined) return;
    this.#owner = this.id;
    this.appendRecord({ kind: 'owner', id: this.id });
  }

  /** Raises this replica's mark, when peers remember a higher one than this disk does. */
  countFrom(mark: number): void {
    if (mark <= this.#mark) return;
    this.#mark = mark;
    this.appendRecord({ kind: 'marks', marks: new Map([...this.marks.all(), [this.id, mark]]) });
  }

  writeMarks(): void {
    this.appendRecord({ kind: 'marks', marks: this.marks.take() });
  }

  override add(entry: LogEntry): void {
    super.add(entry);
    if (entry.kind !== 'members' || entry.logId === undefined) return;
    this.identity.proposal = { index: this.log.lastIndex, logId: entry.logId };
  }

  override truncate(index: number): void {
    super.truncate(index);
    if (index <= (this.identity.proposal?.index ?? 0)) this.identity.proposal = undefined;
  }

  override reset(head: Pick<RaftSnapshotHeader, 'base' | 'seats' | 'logId'>): void {
    super.reset(head);
    this.identity.proposal = undefined;
    this.identity.boundId ??= head.logId;
  }

  /** The mark is raised first, because the messages that have waited for these records carry it. */
  override durable(records: number): void {
    for (const raisesMark of this.#raisesMark.splice(0, records)) if (raisesMark) this.#mark++;
    super.durable(records);
  }

  /** Returns the header of a snapshot of all entries up to `index`. */
  head(index: number): RaftSnapshotHeader {
    const { id, ballot, log, membership, marks } = this;
    return {
      id,
      ballot,
      // Includes the pending writes, because the snapshot takes effect only once those writes are durable.
      mark: this.#mark + this.#raisesMark.filter((raisesMark) => raisesMark).length,
      marks: marks.all(),
      base: { index, term: must(log.termAt(index), 'the term of what is applied') },
      seats: membership.seatsAt(index),
      logId: this.identity.boundId,
    };
  }

  replayHead(head: RaftSnapshotHeader): void {
    this.#owner = head.id;
    this.#mark = head.mark;
    this.marks = new PeerDurableWriteCounts(head.marks);
    this.replayBallot(head.ballot);
    this.reset(head);
  }

  replay(record: RaftJournalRecord): void {
    switch (record.kind) {
      case 'owner':
        this.#owner = record.id;
        break;
      case 'ballot':
        this.replayBallot(record.ballot);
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

  protected override appendRecord(record: RaftJournalRecord): void {
    this.#raisesMark.push(record.kind === 'ballot' || record.kind === 'entries');
    super.appendRecord(record);
  }
}
