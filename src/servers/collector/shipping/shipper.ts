import dns from 'node:dns/promises';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { Host } from '../../../foundation/host/index.ts';
import { describeError, doublingMs, HoldfastError } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import { limits } from '../limits.ts';
import type { LogDocument } from '../query/document.ts';
import type { TelemetryQueryThread } from '../query/thread.ts';
import type { LogShippingCursor, UnshippedLogs } from '../query/unshipped.ts';
import type { LogShippingSettings } from '../shipping-settings.ts';
import {
  type LogDocumentSender,
  LogShippingDestination,
  type LogShippingOutcome,
  logstashSender,
} from './destination.ts';
import { elasticsearchSender } from './elasticsearch.ts';

export interface LogShipperDependencies {
  readonly folder: string;
  readonly reader: TelemetryQueryThread;
  readonly host: Pick<Host, 'clock' | 'random'>;
  readonly log: Logger;
}

const Saved = z.object({
  version: z.literal(1),
  url: z.string(),
  cursor: z.record(z.string(), z.tuple([z.int(), z.int()])),
});

/**
 * Ships log records from the store, so an outage of the destination costs no memory and loses nothing that
 * the store keeps. The cursor is saved after the destination has accepted a batch. Records that are resent
 * after a crash have the same ids.
 */
export class LogShipper {
  readonly kind: LogShippingSettings['kind'];
  /** Record counts since the process started. */
  readonly tally = { shipped: 0, rejected: 0 };
  /** The error that currently prevents shipping. */
  error: string | undefined;
  readonly #url: string;
  readonly #parts: LogShipperDependencies;
  readonly #destination: LogShippingDestination;
  readonly #send: LogDocumentSender;
  readonly #running: Promise<void>;
  /** The last time at which all stored logs had been shipped. Initially it is the shipper's start time. */
  #caughtUpMs: number;
  #rejectionLoggedMs = Number.NEGATIVE_INFINITY;
  #failures = 0;
  #isClosed = false;
  #wake = (): void => {};

  constructor(settings: LogShippingSettings, parts: LogShipperDependencies) {
    this.kind = settings.kind;
    this.#url = settings.url;
    this.#parts = parts;
    this.#caughtUpMs = parts.host.clock.wallMs();
    this.#destination = new LogShippingDestination(settings);
    this.#send = (settings.kind === 'logstash' ? logstashSender : elasticsearchSender)(
      this.#destination,
      parts.log,
      parts.host.clock,
    );
    this.#running = settings.isOptional ? this.#waitForHost().then(() => this.#run()) : this.#run();
  }

  /** The time since the shipper last caught up. */
  get lagMs(): number {
    return Math.max(0, Math.round(this.#parts.host.clock.wallMs() - this.#caughtUpMs));
  }

  /** Notes that retention has removed the records that arrived before `endMs`. */
  dropped(endMs: number): void {
    if (this.error === undefined && endMs <= this.#caughtUpMs) return;
    const error = `Logs were dropped that may not have reached ${this.#url}. Let the collector keep more.`;
    this.#parts.log.error({ error, until: new Date(endMs).toISOString() });
  }

  /** Stops shipping. The remaining records are shipped after the next start. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#wake();
    await this.#destination.close();
    await this.#running;
  }

  async #waitForHost(): Promise<void> {
    const hostname = new URL(this.#url).hostname.replace(/^\[|\]$/g, '');
    for (let tries = 0; !(await dns.lookup(hostname).catch(() => undefined)) && !this.#isClosed; tries++) {
      if (tries === 0) this.#parts.log.info('not shipping logs until the host exists', { to: this.#url });
      this.#caughtUpMs = this.#parts.host.clock.wallMs();
      await this.#pause(limits.shippingLookupMs);
    }
  }

  async #run(): Promise<void> {
    const { folder, reader, host } = this.#parts;
    const file = join(folder, `shipped-${this.kind}.json`);
    const url = this.#url;
    // Without a usable cursor for this URL, everything that is stored is shipped.
    const saved = await readFile(file, 'utf8')
      .then((text) => Saved.parse(JSON.parse(text)))
      .catch(() => undefined);
    let cursor: LogShippingCursor = saved?.url === url ? saved.cursor : {};
    while (!this.#isClosed) {
      try {
        const startMs = host.clock.wallMs();
        const page = await reader.request<UnshippedLogs>({ name: 'unshipped', query: cursor });
        if (page.documents.length > 0) {
          await this.#deliver(page.documents);
          cursor = page.cursor;
          await writeFile(`${file}.new`, JSON.stringify({ version: 1, url, cursor }));
          await rename(`${file}.new`, file);
          if (this.error !== undefined) this.#parts.log.info('shipping logs again', { to: url });
          this.error = undefined;
          this.#failures = 0;
        }
        if (page.isLast) this.#caughtUpMs = startMs;
        if (page.isLast || page.documents.length === 0) await this.#pause(limits.shippingPollMs);
      } catch (error) {
        await this.#backOff(describeError(error), error instanceof HoldfastError ? error.retryAfterMs : 0);
      }
    }
  }

  /** Resolves once each document is stored or rejected for good. */
  async #deliver(documents: readonly LogDocument[]): Promise<void> {
    /** Why each document that is resent without labels was rejected. The same refusal confirms that. */
    const rejections = new Map<LogDocument, string>();
    for (let left = documents; left.length > 0;) {
      const outcomes = await this.#sendInParts(left);
      const again: LogDocument[] = [];
      let delay: string | undefined;
      for (const [index, document] of left.entries()) {
        const outcome = outcomes[index] as LogShippingOutcome;
        if (outcome.kind === 'stored') {
          this.tally.shipped++;
        } else if (outcome.kind === 'delayed' && outcome.why !== rejections.get(document)) {
          again.push(document);
          delay = outcome.why;
        } else if (document.labels === undefined) {
          this.#reject(outcome.why);
        } else {
          // Only labels can exceed an index's field limit. The message still contains them as text.
          const unlabelled = { ...document, labels: undefined };
          rejections.set(unlabelled, outcome.why);
          again.push(unlabelled);
        }
      }
      left = again;
      if (delay !== undefined) await this.#backOff(delay);
    }
  }

  async #sendInParts(documents: readonly LogDocument[]): Promise<readonly LogShippingOutcome[]> {
    try {
      return await this.#send(documents);
    } catch (error) {
      if (!(error instanceof HoldfastError && error.code === 'out_of_range')) throw error;
      if (documents.length === 1) return [{ kind: 'rejected', why: error.message }];
      const half = documents.length >> 1;
      return [
        ...(await this.#sendInParts(documents.slice(0, half))),
        ...(await this.#sendInParts(documents.slice(half))),
      ];
    }
  }

  #reject(why: string): void {
    const { host, log } = this.#parts;
    this.tally.rejected++;
    // The warning is rate-limited, because it is shipped too and could be rejected in turn.
    if (host.clock.nowMs() - this.#rejectionLoggedMs < limits.rejectionLogMs) return;
    this.#rejectionLoggedMs = host.clock.nowMs();
    log.error({ error: `${this.#url} rejected a log line: ${why}`, rejected: this.tally.rejected });
  }

  async #backOff(why: string, retryAfterMs = 0): Promise<void> {
    if (this.#isClosed) return;
    const { host, log } = this.#parts;
    if (this.error === undefined) log.warn({ error: `Logs wait for ${this.#url}: ${why}` });
    this.error = why;
    const backoffMs = doublingMs(limits.shippingBackoffMs, this.#failures++, limits.shippingBackoffMaxMs);
    const jitteredMs = backoffMs * (0.5 + host.random.u32() / 2 ** 33);
    await this.#pause(Math.max(jitteredMs, Math.min(retryAfterMs, limits.shippingTimeoutMs)));
  }

  #pause(delayMs: number): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = this.#parts.host.clock.setTimer(delayMs, resolve);
      this.#wake = () => {
        timer.cancel();
        resolve();
      };
    });
  }
}
