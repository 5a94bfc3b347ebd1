import { isUtf8 } from 'node:buffer';
import { gunzipSync } from 'node:zlib';
import {
  type DescMessage,
  fromBinary,
  fromJson,
  type JsonValue,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { tooLargeError } from '../errors.ts';
import {
  ExportLogsServiceRequestSchema,
  ExportMetricsServiceRequestSchema,
  ExportTraceServiceRequestSchema,
} from '../gen/otlp_pb.js';
import { limits } from '../limits.ts';
import type { TelemetryBatch } from '../records.ts';
import { TelemetryRejectionCounts } from '../refusals.ts';
import { DecodedSizeBudget } from './budget.ts';
import { countJsonValues, countProtobufValues, otlpRecordListFieldNames } from './count.ts';
import { readOtlpLogs } from './logs.ts';
import { readOtlpMetricPoints } from './metrics.ts';
import { ProtobufReader } from './reader.ts';
import { readOtlpSpans } from './traces.ts';

export const otlpSignals = ['logs', 'traces', 'metrics'] as const;
export type OtlpSignal = (typeof otlpSignals)[number];

/** An undecoded request. */
export interface UndecodedOtlpRequest {
  readonly signal: OtlpSignal;
  readonly isJson: boolean;
  readonly isGzipped: boolean;
  readonly body: Uint8Array;
}

/**
 * Decompresses a body. Throws `out_of_range` if the result is too large, and `invalid_argument` if it is not
 * gzip.
 */
export function decompressBody({ isGzipped, body }: UndecodedOtlpRequest): Uint8Array {
  if (!isGzipped) return body;
  try {
    return gunzipSync(body, { maxOutputLength: limits.bodyBytesMax });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') throw bad('gzip', error);
    throw tooLargeError(`unpacked it may have ${limits.bodyBytesMax} bytes`);
  }
}

type Encoding = Pick<UndecodedOtlpRequest, 'signal' | 'isJson'>;

/**
 * Decodes a decompressed body, all or nothing. Throws `invalid_argument` if it is malformed, and
 * `out_of_range` if it holds too much. Afterwards `budget` has its expanded size.
 */
export function decodeOtlpRequest(
  encoding: Encoding,
  body: Uint8Array,
  nowMs: number,
  budget = new DecodedSizeBudget(),
): TelemetryBatch {
  checkValues(encoding, body);
  const { signal, isJson } = encoding;
  const refused = new TelemetryRejectionCounts();
  const nothing = { logs: [], spans: [], points: [], refused };
  const message = <Schema extends DescMessage>(schema: Schema): MessageShape<Schema> =>
    isJson
      ? readJson(schema, body)
      : orBad(`protobuf of ${schema.name}`, () => fromBinary(schema, body, { readUnknownFields: false }));
  switch (signal) {
    case 'logs': {
      const schema = schemas.logs;
      const binary = isJson ? toBinary(schema, readJson(schema, body)) : body;
      const logs = orBad(`protobuf of ${schema.name}`, () =>
        readOtlpLogs(asBuffer(binary), refused, nowMs, budget),
      );
      return { ...nothing, logs };
    }
    case 'traces':
      return { ...nothing, spans: readOtlpSpans(message(schemas.traces), refused, nowMs, budget) };
    case 'metrics':
      return { ...nothing, points: readOtlpMetricPoints(message(schemas.metrics), refused, nowMs, budget) };
  }
}

const schemas = {
  logs: ExportLogsServiceRequestSchema,
  traces: ExportTraceServiceRequestSchema,
  metrics: ExportMetricsServiceRequestSchema,
} as const;

function checkValues({ signal, isJson }: Encoding, body: Uint8Array): void {
  const { valuesMax } = limits;
  // A small body cannot exceed the limits, because a value takes at least one byte and a record two. Log
  // records are counted while they are read.
  if (body.length <= (signal === 'logs' ? valuesMax : 2 * limits.recordsMax)) return;
  const schema = schemas[signal];
  const count = isJson
    ? countJsonValues(body, valuesMax)
    : orBad(`protobuf of ${schema.name}`, () =>
        countProtobufValues(new ProtobufReader(asBuffer(body)), schema, valuesMax, new DecodedSizeBudget()),
      );
  if (count > valuesMax) throw tooLargeError(`it may have ${valuesMax} attributes, values and the like`);
}

function readJson<Schema extends DescMessage>(schema: Schema, body: Uint8Array): MessageShape<Schema> {
  return orBad(`JSON of ${schema.name}`, () => {
    if (!isUtf8(body)) throw new Error('it is not valid UTF-8');
    const value: JsonValue = JSON.parse(asBuffer(body).toString());
    prepare(value, new DecodedSizeBudget());
    return fromJson(schema, value, { ignoreUnknownFields: true });
  });
}

/** Fields that OTLP writes as hex digits, and protobuf's JSON as base64. */
const hexLengths = Object.entries({ traceId: 32, spanId: 16, parentSpanId: 16 });

/** Converts ids in place, and counts the records before they become messages. */
function prepare(value: JsonValue, budget: DecodedSizeBudget): void {
  if (typeof value !== 'object' || value === null) return;
  if (!Array.isArray(value)) {
    for (const [name, length] of hexLengths) {
      if (Object.hasOwn(value, name)) value[name] = fromHex(name, length, value[name] ?? null);
    }
    for (const name in value) {
      const list = value[name];
      if (Array.isArray(list) && otlpRecordListFieldNames.has(name)) budget.addRecords(list.length);
    }
  }
  for (const each of Object.values(value)) prepare(each, budget);
}

function fromHex(name: string, length: number, value: JsonValue): JsonValue {
  if (value === '' || value === null) return value;
  if (typeof value !== 'string' || value.length !== length || !/^[\da-f]+$/i.test(value)) {
    throw new Error(`${name} must be ${length} hex digits`);
  }
  return Buffer.from(value, 'hex').toString('base64');
}

/** Returns a Buffer view without copying. */
function asBuffer({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

function orBad<T>(what: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof HoldfastError ? error : bad(what, error);
  }
}

function bad(what: string, error: unknown): HoldfastError {
  const why = (error as Error).message.slice(0, 300).replace(/\.$/, '');
  return new HoldfastError('invalid_argument', `The body is not valid ${what}: ${why}.`);
}
