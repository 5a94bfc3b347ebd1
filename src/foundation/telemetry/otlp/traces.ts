import type { Span, SpanKind } from '../traces/span.ts';
import { attributesJson, quoteJson, unixNano } from './values.ts';

const kinds: Readonly<Record<SpanKind, number>> = { internal: 1, server: 2, client: 3, consumer: 5 };
const statusError = 2;

/** Serialises an OTLP Span as JSON. */
export function spanJson(span: Span): string {
  const { traceId, spanId, parentSpanId, name, kind, startMs, endMs, attributes, error } = span;
  const parent = parentSpanId === undefined ? '' : `"parentSpanId":"${parentSpanId}",`;
  const status =
    error === undefined ? '' : `"status":{"code":${statusError},"message":${quoteJson(error)}},`;
  return (
    `{"traceId":"${traceId}","spanId":"${spanId}",${parent}${status}` +
    `"name":${quoteJson(name)},"kind":${kinds[kind]},` +
    `"startTimeUnixNano":"${unixNano(startMs)}","endTimeUnixNano":"${unixNano(endMs)}",` +
    `"attributes":${attributesJson(attributes)}}`
  );
}
