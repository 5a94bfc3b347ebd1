import { create, type DescMessage, fromBinary, type MessageShape } from '@bufbuild/protobuf';
import { InstrumentationScopeSchema, ResourceSchema } from '../gen/otlp_pb.js';
import { limits } from '../limits.ts';
import { type LogLevelName, type LogRecord, logLevels, type TelemetrySource } from '../records.ts';
import {
  type TelemetryRejectionCounts,
  type TelemetryRejectionReason,
  timestampRejectionReason,
} from '../refusals.ts';
import { DecodedSizeBudget } from './budget.ts';
import {
  readOtlpAttribute,
  readOtlpAttributeValue,
  type StoredLogAttribute,
  toStoredLogAttribute,
} from './fields.ts';
import { ProtobufReader } from './reader.ts';
import { attributeTextOf, telemetrySourceOf, validTraceOrSpanId } from './values.ts';

/**
 * Log records are by far the largest volume, so they are converted to rows straight from protobuf. Going
 * through the generated codec takes three times the work. The numbers are the field numbers in
 * proto/otlp.proto.
 */

/** What the records of one scope have in common. */
interface Common {
  readonly source: TelemetrySource;
  readonly scope: StoredLogAttribute | undefined;
  readonly nowMs: number;
  readonly budget: DecodedSizeBudget;
}

/** The log records of an ExportLogsServiceRequest that can be stored; the others are counted in `refused`. */
export function readOtlpLogs(
  body: Buffer,
  refused: TelemetryRejectionCounts,
  nowMs: number,
  budget = new DecodedSizeBudget(),
): LogRecord[] {
  const records: LogRecord[] = [];
  const reader = new ProtobufReader(body);
  for (const resourceEnd of reader.messages(1, reader.len)) {
    const source = telemetrySourceOf(headOf(reader, resourceEnd, ResourceSchema), budget);
    for (const scopeEnd of reader.messages(2, resourceEnd)) {
      const { name } = headOf(reader, scopeEnd, InstrumentationScopeSchema);
      const scope = name === '' ? undefined : toStoredLogAttribute('otel.scope.name', name);
      budget.addChars(scope?.json.length ?? 0);
      for (const end of reader.messages(2, scopeEnd)) {
        budget.addRecords(1);
        const record = readLog(reader, end, { source, scope, nowMs, budget });
        if (typeof record === 'string') refused.add(record);
        else records.push(record);
      }
    }
  }
  return records;
}

/**
 * Reads protobuf field 1, which is the resource or scope of the records. It need not precede them on the
 * wire.
 */
function headOf<Schema extends DescMessage>(
  reader: ProtobufReader,
  end: number,
  schema: Schema,
): MessageShape<Schema> {
  const start = reader.pos;
  let head = create(schema);
  for (const headEnd of reader.messages(1, end)) {
    head = fromBinary(schema, reader.part(headEnd), { readUnknownFields: false });
  }
  reader.pos = start;
  return head;
}

function readLog(
  reader: ProtobufReader,
  end: number,
  { source, scope, nowMs, budget }: Common,
): LogRecord | TelemetryRejectionReason {
  let happenedMs = 0;
  let seenMs = 0;
  let severity = 0;
  let severityText = '';
  let body = '';
  let traceId: Buffer | null = null;
  let spanId: Buffer | null = null;
  const fields: StoredLogAttribute[] = [];

  // Rejects a record that must exceed the character limit, since a character takes at most four bytes.
  if (end - reader.pos > 4 * limits.recordCharsMax) return 'too-large';
  while (reader.pos < end) {
    const [field, wireType] = reader.tag();
    if (field === 1) happenedMs = reader.timeMs();
    else if (field === 11) seenMs = reader.timeMs();
    else if (field === 2) severity = reader.int32();
    else if (field === 3) severityText = reader.text();
    else if (field === 5) body = attributeTextOf(readOtlpAttributeValue(reader));
    else if (field === 6) fields.push(readOtlpAttribute(reader));
    else if (field === 9) traceId = validTraceOrSpanId(reader.part(reader.enter()), 16) ?? null;
    else if (field === 10) spanId = validTraceOrSpanId(reader.part(reader.enter()), 8) ?? null;
    else if (field === 12) fields.push(toStoredLogAttribute('event.name', reader.text()));
    else reader.skip(wireType, field);
  }

  if (scope !== undefined) fields.push(scope);
  budget.addChars(fields.reduce((chars, { json }) => chars + json.length, body.length));

  // The event time, or else the observed time, or else now (OTLP, LogRecord.time_unix_nano).
  const timeMs = happenedMs || seenMs || nowMs;
  const wrong = timestampRejectionReason(timeMs, nowMs);
  if (wrong !== undefined) return wrong;

  const json = `{${fields.map((field) => field.json).join()}}`;
  if (body.length + json.length > limits.recordCharsMax) return 'too-large';

  const level = levelOf(severity, severityText);
  const words = wordsOf(fields, traceId);
  budget.addChars(words.length);
  return { source, timeMs, level, traceId, spanId, body, fields: json, words };
}

/** Returns a record's search terms besides its body: its trace, its values, and each attribute as a whole. */
function wordsOf(fields: readonly StoredLogAttribute[], traceId: Buffer | null): string {
  let words = traceId === null ? '' : traceId.toString('hex');
  for (const field of fields) {
    if (words.length >= limits.searchableCharsMax) break;
    words += ` ${field.words.slice(0, limits.searchableCharsMax - words.length)}`;
  }
  return words.slice(0, limits.searchableCharsMax);
}

/** Severity numbers are 1 to 24, four per level. Without a number, the severity text decides. */
function levelOf(number: number, name: string): number {
  if (number >= 1 && number <= 24) return Math.ceil(number / 4);
  return Math.max(0, logLevels.indexOf(name.toLowerCase() as LogLevelName));
}
