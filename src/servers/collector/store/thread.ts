import type { LogFilter } from '../filters/log-filter.ts';
import type { LogSearchHit } from '../log-search-hit.ts';
import type { UndecodedOtlpRequest } from '../otlp/decode.ts';
import type { WorkerThreadClient } from '../thread.ts';
import type { TelemetryWriterEvent, TelemetryWriterOptions } from './writer.ts';

/** The options of the writer thread. */
export interface TelemetryStoreOptions extends TelemetryWriterOptions {
  readonly nowMs: number;
}

/** Requests to the writer thread. It has no clock, so the requests carry the time. */
export type TelemetryStoreRequest =
  | {
      readonly kind: 'store';
      readonly raw: UndecodedOtlpRequest;
      readonly key: string | undefined;
      readonly nowMs: number;
    }
  /** Subscribes to new records that match a filter. A request without a filter unsubscribes. */
  | { readonly kind: 'tail'; readonly tail: number; readonly filter: LogFilter | undefined };

/** New log records for a live tail. */
export interface LiveTailBatch {
  readonly records: readonly LogSearchHit[];
  /** The number of matching records that were omitted because of the limit. */
  readonly left: number;
}

export type TelemetryStoreNotice =
  TelemetryWriterEvent | ({ readonly type: 'tail'; readonly tail: number } & LiveTailBatch);

export type TelemetryStoreThread = WorkerThreadClient<TelemetryStoreRequest, TelemetryStoreNotice>;
