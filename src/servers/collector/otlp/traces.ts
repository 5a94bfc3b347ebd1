import { type ExportTraceServiceRequest, type Span, StatusCode } from '../gen/otlp_pb.js';
import { limits } from '../limits.ts';
import { type SpanRecord, spanKinds, type TelemetrySource } from '../records.ts';
import { type TelemetryRejectionCounts, timestampRejectionReason } from '../refusals.ts';
import type { DecodedSizeBudget } from './budget.ts';
import { boundedJson, telemetrySourceOf, toJsonAttributes, validTraceOrSpanId } from './values.ts';

/** The spans of a request that can be stored; the others are counted in `refused`. */
export function readOtlpSpans(
  request: ExportTraceServiceRequest,
  refused: TelemetryRejectionCounts,
  nowMs: number,
  budget: DecodedSizeBudget,
): SpanRecord[] {
  const records: SpanRecord[] = [];
  for (const { resource, scopeSpans } of request.resourceSpans) {
    const source = telemetrySourceOf(resource, budget);
    for (const { scope, spans } of scopeSpans) {
      budget.addRecords(spans.length);
      for (const span of spans) {
        const record = readSpan(span, scope?.name ?? '', source, nowMs, budget);
        if (typeof record === 'string') refused.add(record);
        else records.push(record);
      }
    }
  }
  return records;
}

function readSpan(
  span: Span,
  scope: string,
  source: TelemetrySource,
  nowMs: number,
  budget: DecodedSizeBudget,
) {
  const traceId = validTraceOrSpanId(span.traceId, 16);
  const spanId = validTraceOrSpanId(span.spanId, 8);
  if (traceId === undefined || spanId === undefined) return 'no-id';
  const startUs = microseconds(span.startTimeUnixNano);
  const startMs = Math.floor(startUs / 1_000);
  const wrong = timestampRejectionReason(startMs, nowMs);
  if (wrong !== undefined) return wrong;
  if (span.endTimeUnixNano < span.startTimeUnixNano) return 'backwards';
  // This is checked first, to avoid serialising up to half a million events and links.
  if ((span.events.length + span.links.length) * eventCharsMin > limits.recordCharsMax) return 'too-large';
  const named = toJsonAttributes(span.attributes);
  if (scope !== '') named['otel.scope.name'] = scope;
  const fields = boundedJson(named);
  const events = eventsOf(span);
  const { name, status } = span;
  const statusText = status?.message ?? '';
  const chars = name.length + statusText.length + fields.length + events.length;
  budget.addChars(chars);
  if (chars > limits.recordCharsMax) return 'too-large';
  return {
    source,
    startMs,
    startUs,
    durationUs: Number(span.endTimeUnixNano - span.startTimeUnixNano) / 1_000,
    isError: status?.code === StatusCode.ERROR,
    traceId,
    spanId,
    parentId: validTraceOrSpanId(span.parentSpanId, 8) ?? null,
    name,
    kind: span.kind in spanKinds ? span.kind : 0,
    statusText,
    fields,
    events,
  };
}

/** The JSON length of an empty event or link. */
const eventCharsMin = '{"name":"","timeMs":0,"fields":{}}'.length;

function eventsOf({ events, links }: Span): string {
  if (events.length === 0 && links.length === 0) return '{}';
  return boundedJson({
    events: events.map(({ name, timeUnixNano, attributes }) => ({
      name,
      timeMs: microseconds(timeUnixNano) / 1_000,
      fields: toJsonAttributes(attributes),
    })),
    links: links.map(({ traceId, spanId, attributes }) => ({
      traceId: Buffer.from(traceId).toString('hex'),
      spanId: Buffer.from(spanId).toString('hex'),
      fields: toJsonAttributes(attributes),
    })),
  });
}

function microseconds(nanoseconds: bigint): number {
  return Number(nanoseconds / 1_000n);
}
