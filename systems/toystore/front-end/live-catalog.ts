import type { ServerResponse } from 'node:http';
import type { Clock, Timer } from 'holdfast/host';
import { EventStreams, formatEvent } from 'holdfast/service';
import type { Product } from '../product.ts';
import { limits } from './limits.ts';

/**
 * The event sent when the catalog cannot be read, which tells the browser client that its data may be stale.
 */
const away = 'event: away\ndata:\n\n';
const heartbeat = ':\n\n';

/** The toys, or `away` if the catalog could not be read. */
type CatalogView = readonly Product[] | 'away';

function wholeEventOf(view: CatalogView): string {
  return view === 'away' ? away : `data: ${JSON.stringify({ data: view })}\n\n`;
}

/** Returns the event that takes a page from one view to the next, or undefined if they are the same. */
function eventBetween(shown: CatalogView | undefined, next: CatalogView): string | undefined {
  if (next === shown) return undefined;
  if (shown === undefined || shown === 'away' || next === 'away') return wholeEventOf(next);

  const hasSameToys =
    next.length === shown.length && next.every(({ name }, at) => name === shown[at]?.name);
  if (!hasSameToys) return wholeEventOf(next);

  const changed = next.filter((toy, at) => JSON.stringify(toy) !== JSON.stringify(shown[at]));
  return changed.length === 0 ? undefined : formatEvent('changed', changed);
}

/**
 * Streams the catalog to browser clients as server-sent events: first all of it, and then the toys that have
 * changed. One read of the catalog serves all clients. The read happens after a change, throttled to a rate
 * that people can follow, and periodically in case a notification was lost.
 */
export class CatalogEventStream {
  readonly #clock: Clock;
  readonly #read: () => Promise<readonly Product[]>;
  readonly #pages = new EventStreams(limits.pageQueueBytesMax);
  /** What every page has been sent. It is undefined while no browser client is subscribed. */
  #shown: CatalogView | undefined;
  #writtenAtMs = 0;
  #timer: Timer | undefined;
  #dueMs = Number.POSITIVE_INFINITY;
  #isReading = false;
  #isClosed = false;

  constructor(clock: Clock, read: () => Promise<readonly Product[]>) {
    this.#clock = clock;
    this.#read = read;
  }

  get isFull(): boolean {
    return this.#isClosed || this.#pages.size >= limits.pagesMax;
  }

  /** Responds with the current catalog, and then with each change. */
  show(page: ServerResponse): void {
    this.#pages.add(page, this.#shown === undefined ? '' : wholeEventOf(this.#shown));
    page.once('close', () => this.#leave());
    this.#refreshIn(0);
  }

  /** Called when the stock has changed. */
  changed(): void {
    if (this.#pages.size > 0) this.#refreshIn(limits.pageRestMs);
  }

  /**
   * Ends every stream. Browser clients reconnect to another instance, or to this instance after its restart.
   */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#pages.close();
  }

  #leave(): void {
    if (this.#pages.size > 0) return;
    this.#timer?.cancel();
    this.#dueMs = Number.POSITIVE_INFINITY;
    this.#shown = undefined;
  }

  /**
   * Schedules a read of the catalog. A change during a read triggers another, because the response may not
   * include it.
   */
  #refreshIn(delayMs: number): void {
    const dueMs = this.#clock.nowMs() + delayMs;
    if (dueMs >= this.#dueMs) return;
    this.#dueMs = dueMs;
    if (!this.#isReading) this.#armTimer();
  }

  #armTimer(): void {
    this.#timer?.cancel();
    if (this.#isClosed) return;
    this.#timer = this.#clock.setTimer(this.#dueMs - this.#clock.nowMs(), () => void this.#refresh());
  }

  async #refresh(): Promise<void> {
    this.#isReading = true;
    this.#dueMs = Number.POSITIVE_INFINITY;
    const view = await this.#read().catch(() => 'away' as const);
    if (this.#pages.size > 0) {
      this.#emit(view);
      this.#refreshIn(limits.pageRefreshMs);
      this.#armTimer();
    }
    this.#isReading = false;
  }

  #emit(view: CatalogView): void {
    const event = eventBetween(this.#shown, view);
    this.#shown = view;

    const nowMs = this.#clock.nowMs();
    // Without a heartbeat a browser client cannot distinguish an idle stream from a dead connection.
    if (event === undefined && nowMs - this.#writtenAtMs < limits.pageSilenceMs) return;
    this.#writtenAtMs = nowMs;
    this.#pages.send(event ?? heartbeat);
  }
}
