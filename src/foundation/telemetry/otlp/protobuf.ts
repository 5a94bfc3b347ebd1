import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

/**
 * Converts the OTLP JSON that the exporter writes to protobuf. The tables have the fields of
 * opentelemetry-proto 1.11 that it uses; a service does not load the generated schemas for them.
 */
type Scalar = keyof typeof scalars;
interface Message {
  readonly [name: string]: readonly [number: number, type: Scalar | Message];
}

const scalars = {
  string: [WireType.LengthDelimited, (writer, value) => writer.string(value)],
  id: [WireType.LengthDelimited, (writer, value) => writer.bytes(Buffer.from(value, 'hex'))],
  bool: [WireType.Varint, (writer, value) => writer.bool(value)],
  int: [WireType.Varint, (writer, value) => writer.int64(value)],
  fixed64: [WireType.Bit64, (writer, value) => writer.fixed64(value)],
  double: [WireType.Bit64, (writer, value) => writer.double(value)],
} satisfies Record<string, readonly [WireType, (writer: BinaryWriter, value: never) => unknown]>;

const value: Message = {
  stringValue: [1, 'string'],
  boolValue: [2, 'bool'],
  intValue: [3, 'int'],
  doubleValue: [4, 'double'],
};
const attribute: Message = { key: [1, 'string'], value: [2, value] };
const span: Message = {
  traceId: [1, 'id'],
  spanId: [2, 'id'],
  parentSpanId: [4, 'id'],
  name: [5, 'string'],
  kind: [6, 'int'],
  startTimeUnixNano: [7, 'fixed64'],
  endTimeUnixNano: [8, 'fixed64'],
  attributes: [9, attribute],
  status: [15, { message: [2, 'string'], code: [3, 'int'] }],
};
const logRecord: Message = {
  timeUnixNano: [1, 'fixed64'],
  severityNumber: [2, 'int'],
  severityText: [3, 'string'],
  body: [5, value],
  attributes: [6, attribute],
  traceId: [9, 'id'],
  spanId: [10, 'id'],
};
const times: Message = { startTimeUnixNano: [2, 'fixed64'], timeUnixNano: [3, 'fixed64'] };
const numberPoint: Message = { ...times, asDouble: [4, 'double'], attributes: [7, attribute] };
const histogramPoint: Message = {
  ...times,
  count: [4, 'fixed64'],
  sum: [5, 'double'],
  bucketCounts: [6, 'fixed64'],
  explicitBounds: [7, 'double'],
  attributes: [9, attribute],
};
const metric: Message = {
  name: [1, 'string'],
  description: [2, 'string'],
  unit: [3, 'string'],
  gauge: [5, { dataPoints: [1, numberPoint] }],
  sum: [7, { dataPoints: [1, numberPoint], aggregationTemporality: [2, 'int'], isMonotonic: [3, 'bool'] }],
  histogram: [9, { dataPoints: [1, histogramPoint], aggregationTemporality: [2, 'int'] }],
};
const scope: Message = {
  scope: [1, { name: [1, 'string'], version: [2, 'string'] }],
  spans: [2, span],
  metrics: [2, metric],
  logRecords: [2, logRecord],
};
const resource: Message = {
  resource: [1, { attributes: [1, attribute] }],
  scopeSpans: [2, scope],
  scopeMetrics: [2, scope],
  scopeLogs: [2, scope],
};
const request: Message = {
  resourceSpans: [1, resource],
  resourceMetrics: [1, resource],
  resourceLogs: [1, resource],
};

export function otlpJsonToProtobuf(json: string): Uint8Array {
  return write(new BinaryWriter(), request, JSON.parse(json)).finish();
}

function write(writer: BinaryWriter, message: Message, fields: Record<string, unknown>): BinaryWriter {
  for (const name in fields) {
    const field = message[name];
    if (field === undefined) throw new Error(`The OTLP field ${name} has no protobuf number.`);
    const [number, type] = field;
    // Parsers must accept repeated scalars that are not packed.
    for (const each of [fields[name]].flat()) {
      if (each === null) continue;
      if (typeof type === 'string') scalars[type][1](writer.tag(number, scalars[type][0]), each as never);
      else write(writer.tag(number, WireType.LengthDelimited).fork(), type, each as never).join();
    }
  }
  return writer;
}

/** Reads the field at `path` of a response: bytes, or a varint as a number. Throws if it is malformed. */
export function protobufFieldAt(
  bytes: Uint8Array,
  [wanted, ...rest]: readonly number[],
): Uint8Array | number | undefined {
  const reader = new BinaryReader(bytes);
  while (reader.pos < reader.len) {
    const [number, wireType] = reader.tag();
    if (number !== wanted) reader.skip(wireType, number);
    else if (wireType === WireType.Varint) return Number(reader.int64());
    else return rest.length === 0 ? reader.bytes() : protobufFieldAt(reader.bytes(), rest);
  }
  return undefined;
}
