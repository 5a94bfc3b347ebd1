import type { ServerResponse } from 'node:http';
import type { Clock, Timer } from 'holdfast/host';
import { EventStreams } from 'holdfast/service';
import { limits } from './limits.ts';

/**
 * The event sent when the catalog cannot be read, which tells the browser client that its data may be stale.
 */
const away = 'event: away\ndata:\n\n';

/**
 * Streams the catalog to browser clients as server-sent events. One read of the catalog serves all clients.
 * The read happens after a change, throttled to a rate that people can follow, and periodically in case a
 * notification was lost.
 */
export class CatalogEventStream {
  readonly #clock: Clock;
  readonly #read: () => Promise<string>;
  readonly #pages = new EventStreams(limits.pageQueueBytesMax);
  /** The last event. It is empty while no browser client is subscribed. */
  #lastEvent = '';
  #writtenAtMs = 0;
  #timer: Timer | undefined;
  #dueMs = Number.POSITIVE_INFINITY;
  #isReading = false;
  #isClosed = false;

  /** `read` resolves to the whole catalog as JSON. */
  constructor(clock: Clock, read: () => Promise<string>) {
    this.#clock = clock;
    this.#read = read;
  }

  get isFull(): boolean {
    return this.#isClosed || this.#pages.size >= limits.pagesMax;
  }

  /** Responds with the current catalog, and then with each change. */
  show(page: ServerResponse): void {
    this.#pages.add(page, this.#lastEvent);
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
    this.#lastEvent = '';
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
    const event = await this.#read().then(
      (json) => `data: ${json}\n\n`,
      () => away,
    );
    if (this.#pages.size > 0) {
      this.#emit(event);
      this.#refreshIn(limits.pageRefreshMs);
      this.#armTimer();
    }
    this.#isReading = false;
  }

  #emit(event: string): void {
    const nowMs = this.#clock.nowMs();
    const hasChanged = event !== this.#lastEvent;
    // Without a heartbeat a browser client cannot distinguish an idle stream from a dead connection.
    if (!hasChanged && nowMs - this.#writtenAtMs < limits.pageSilenceMs) return;
    this.#lastEvent = event;
    this.#writtenAtMs = nowMs;
    this.#pages.send(hasChanged ? event : ':\n\n');
  }
}
