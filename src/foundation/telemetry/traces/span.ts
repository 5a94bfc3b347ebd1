import type { Attributes } from '../metrics/metric.ts';

/** @internal A finished span. */
export interface Span {
  /** The trace id, as 32 lower-case hex digits. The span id has 16. */
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId: string | undefined;
  readonly name: string;
  readonly kind: SpanKind;
  /** Milliseconds since the Unix epoch, with fractions. */
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: Attributes;
  /** The error message, or the empty string if the attributes describe the error. Undefined for a success. */
  readonly error: string | undefined;
}

/** @internal `consumer` is for a message received over a persistent connection. */
export type SpanKind = 'internal' | 'server' | 'client' | 'consumer';
