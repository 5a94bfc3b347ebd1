import type { Kysely } from 'kysely';
import type { EventTableSchema } from '../schema.ts';
import type { EventFeedPage, StoredEvent } from '../wire.ts';
import type { ConsumerCursorRow, ConsumerPartitionStore, PartitionCursor } from './store.ts';

/** Moves a partition's cursor through one page of events, a transaction at a time. */
export class PartitionCursorAdvancer {
  /** The cursor as it was last committed. */
  row: ConsumerCursorRow;
  readonly #store: ConsumerPartitionStore;
  readonly #lastPosition: number;
  readonly #history: Pick<ConsumerCursorRow, 'stream' | 'mark' | 'lost'>;
  /** The cursor as it was last written, by a transaction that may still roll back. */
  #written: ConsumerCursorRow;
  #remaining: readonly StoredEvent[];
  /**
   * The keys that have a parked event, meaning one stored for a later retry. Later events with these keys are
   * queued behind it.
   */
  #blockedKeys = new Set<string>();

  static async start(
    store: ConsumerPartitionStore,
    { row, hasParked }: PartitionCursor,
    page: EventFeedPage,
  ): Promise<PartitionCursorAdvancer> {
    const progress = new PartitionCursorAdvancer(store, row, page);
    if (hasParked) progress.#blockedKeys = await store.blockedKeys(row, page.events);
    if (progress.#history.lost > 0)
      progress.#remaining = await store.excludeReceivedEvents(row, page.events);
    return progress;
  }

  private constructor(store: ConsumerPartitionStore, row: ConsumerCursorRow, page: EventFeedPage) {
    this.row = row;
    this.#written = row;
    this.#store = store;
    this.#lastPosition = page.next;
    this.#remaining = page.events;
    this.#history = {
      stream: page.stream,
      mark: page.mark ?? (page.stream === row.stream ? row.mark : ''),
      lost: row.lost + (page.lost ?? 0),
    };
  }

  get isFinished(): boolean {
    return this.#remaining.length === 0;
  }

  get hasBlockedKeys(): boolean {
    return this.#blockedKeys.size > 0;
  }

  deliverable(): StoredEvent[] {
    return this.#remaining.filter(({ key }) => !this.#blockedKeys.has(key));
  }

  block(key: string): void {
    this.#blockedKeys.add(key);
  }

  /** Moves the cursor to just before `next`, or to the end of the page. */
  saveBefore(tx: Kysely<EventTableSchema>, next: StoredEvent | undefined): Promise<void> {
    return this.saveThrough(tx, next === undefined ? this.#lastPosition : next.position - 1);
  }

  async saveThrough(tx: Kysely<EventTableSchema>, position: number): Promise<void> {
    const passed = this.#remaining.filter((event) => event.position <= position);
    const blocked = passed.filter(({ key }) => this.#blockedKeys.has(key));

    this.#written = await this.#store.save(tx, this.row, { ...this.#history, position });
    await this.#store.addReceipt(tx, passed);
    await this.#store.park(tx, blocked);
  }

  /** Call this when the transaction of the last save has committed. */
  committed(): void {
    this.row = this.#written;
    this.#remaining = this.#remaining.filter((event) => event.position > this.row.position);
  }
}
