import type { SpanSearchHit } from './traces.ts';

/**
 * Returns the span of the request that failed for the trace's client, if any. That is the root span. A client
 * that sends a `traceparent` may export no spans, and then the requests are those whose parents are missing.
 * One of them that was repeated with success has not failed. `spans` are ordered by their start.
 */
export function failedRequestOf(spans: readonly SpanSearchHit[]): SpanSearchHit | undefined {
  const root = spans.find(({ parentId }) => parentId === undefined);
  if (root !== undefined) return root.isError ? root : undefined;

  const ids = new Set<string | undefined>(spans.map(({ spanId }) => spanId));
  const lastAttempts = new Map<string, SpanSearchHit>();
  for (const span of spans) {
    const isServed = span.kind === 'server' || span.kind === 'consumer';
    if (isServed && !ids.has(span.parentId)) lastAttempts.set(`${span.service} ${span.name}`, span);
  }
  return [...lastAttempts.values()].find(({ isError }) => isError);
}
