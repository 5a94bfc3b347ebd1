import type { Span, SpanKind } from '../traces/span.ts';
import { attributesText, quoted, unixNano } from './values.ts';

const kinds: Readonly<Record<SpanKind, number>> = { internal: 1, server: 2, client: 3, consumer: 5 };
const statusError = 2;

/** Serialises an OTLP Span as JSON. */
export function spanText(span: Span): string {
  const { traceId, spanId, parentSpanId, name, kind, startMs, endMs, attributes, error } = span;
  const parent = parentSpanId === undefined ? '' : `"parentSpanId":"${parentSpanId}",`;
  const status = error === undefined ? '' : `"status":{"code":${statusError},"message":${quoted(error)}},`;
  return (
    `{"traceId":"${traceId}","spanId":"${spanId}",${parent}${status}` +
    `"name":${quoted(name)},"kind":${kinds[kind]},` +
    `"startTimeUnixNano":"${unixNano(startMs)}","endTimeUnixNano":"${unixNano(endMs)}",` +
    `"attributes":${attributesText(attributes)}}`
  );
}
