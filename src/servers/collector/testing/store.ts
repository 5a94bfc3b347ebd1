import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { decodeOtlpRequest, type OtlpSignal } from '../otlp/decode.ts';
import { TelemetryFileSetReader } from '../query/archive.ts';
import type { LogQuery } from '../query/logs.ts';
import type { TelemetryBatch } from '../records.ts';
import {
  TelemetryWriter,
  type TelemetryWriterEvent,
  type TelemetryWriterOptions,
} from '../store/writer.ts';

/** A store in a folder of its own, written and read without threads. */
export class TelemetryStoreUnderTest {
  readonly folder: string;
  readonly events: TelemetryWriterEvent[] = [];
  readonly damaged: number[] = [];
  readonly archive: TelemetryFileSetReader;
  readonly #options: TelemetryWriterOptions;
  #writer: TelemetryWriter | undefined;

  constructor(options: Partial<TelemetryWriterOptions> = {}) {
    this.folder = options.folder ?? mkdtempSync(path.join(tmpdir(), 'holdfast-store-'));
    this.archive = new TelemetryFileSetReader(this.folder, (startMs) => this.damaged.push(startMs));
    this.#options = {
      folder: this.folder,
      bytesMax: 1024 ** 3,
      ageMaxMs: 72 * 3_600_000,
      ...options,
    };
  }

  /** Stores a request as if it arrived at `nowMs`. Returns the rejection message, if any. */
  take(signal: OtlpSignal, body: Uint8Array, nowMs: number): string {
    const batch = decodeOtlpRequest({ signal, isJson: false }, body, nowMs);
    const [beyond] = this.write([batch], nowMs);
    return batch.refused.message + (beyond?.message ?? '');
  }

  write(batches: readonly TelemetryBatch[], nowMs: number) {
    this.#writer ??= new TelemetryWriter(this.#options, nowMs, (event) => this.events.push(event));
    return this.#writer.write(batches, nowMs);
  }

  /** Closes the writer. The next write reopens it. */
  stop(): void {
    this.#writer?.close();
    this.#writer = undefined;
  }

  remove(): void {
    this.archive.close();
    this.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Builds a query that matches all logs, with these overrides. */
export function createTestLogQuery(query: Partial<LogQuery> = {}): LogQuery {
  return {
    text: '',
    trace: '',
    fields: [],
    levels: [],
    services: [],
    instances: [],
    fromMs: 0,
    toMs: 1e14,
    limit: 100,
    ...query,
  };
}
