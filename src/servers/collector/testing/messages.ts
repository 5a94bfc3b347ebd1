import { create, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import {
  ExportLogsServiceRequestSchema,
  ExportMetricsServiceRequestSchema,
  ExportTraceServiceRequestSchema,
  type KeyValueSchema,
  type MetricSchema,
  type SpanSchema,
} from '../gen/otlp_pb.js';

/** OTLP requests as an SDK would send them. */

export type TestOtlpAttributes = Readonly<Record<string, string | number | boolean>>;

export interface TestLogLine {
  readonly timeMs: number;
  readonly body: string;
  /** 9 (INFO) by default. */
  readonly severity?: number;
  readonly fields?: TestOtlpAttributes;
  /** The trace id, as 32 hex digits. */
  readonly traceId?: string;
}

export const testResourceAttributes: TestOtlpAttributes = {
  'service.name': 'shop',
  'service.instance.id': 'shop-1',
};

export function encodeOtlpLogsRequest(
  lines: readonly TestLogLine[],
  who = testResourceAttributes,
): Uint8Array {
  const logRecords = lines.map(({ timeMs, body, severity = 9, fields = {}, traceId = '' }) => ({
    timeUnixNano: msToNanoseconds(timeMs),
    severityNumber: severity,
    body: { value: { case: 'stringValue' as const, value: body } },
    attributes: otlpAttributes(fields),
    traceId: Buffer.from(traceId, 'hex'),
  }));
  const resourceLogs = [{ resource: { attributes: otlpAttributes(who) }, scopeLogs: [{ logRecords }] }];
  return toBinary(ExportLogsServiceRequestSchema, create(ExportLogsServiceRequestSchema, { resourceLogs }));
}

export function encodeOtlpTracesRequest(
  spans: readonly MessageInitShape<typeof SpanSchema>[],
  who = testResourceAttributes,
): Uint8Array {
  const resourceSpans = [
    { resource: { attributes: otlpAttributes(who) }, scopeSpans: [{ spans: [...spans] }] },
  ];
  const request = create(ExportTraceServiceRequestSchema, { resourceSpans });
  return toBinary(ExportTraceServiceRequestSchema, request);
}

export function encodeOtlpMetricsRequest(
  some: readonly MessageInitShape<typeof MetricSchema>[],
  who = testResourceAttributes,
): Uint8Array {
  const resourceMetrics = [
    { resource: { attributes: otlpAttributes(who) }, scopeMetrics: [{ metrics: [...some] }] },
  ];
  const request = create(ExportMetricsServiceRequestSchema, { resourceMetrics });
  return toBinary(ExportMetricsServiceRequestSchema, request);
}

export function otlpAttributes(values: TestOtlpAttributes): MessageInitShape<typeof KeyValueSchema>[] {
  return Object.entries(values).map(([key, value]) => ({ key, value: { value: anyValue(value) } }));
}

function anyValue(value: string | number | boolean) {
  if (typeof value === 'string') return { case: 'stringValue' as const, value };
  if (typeof value === 'boolean') return { case: 'boolValue' as const, value };
  return { case: 'intValue' as const, value: BigInt(value) };
}

export function msToNanoseconds(timeMs: number): bigint {
  return BigInt(timeMs) * 1_000_000n;
}
