/**
 * Hand-written encoders for the messages between replicas, since the store's own encoders would refuse most
 * of the invalid data that these tests send. Numbers are LEB128, strings are UTF-8 with their length, and ids
 * are 8 bytes.
 */

/** The numeric kinds of the messages between replicas. */
export const replicaMessageKinds = { greet: 1, verdict: 2, pull: 3, records: 4, ack: 5, join: 6 } as const;

export const recordKinds = {
  put: 1,
  delete: 2,
  claim: 3,
  opening: 4,
  member: 5,
  putAgain: 6,
  deleteAgain: 7,
  echo: 8,
} as const;

export const handshakeVerdicts = ['open', 'rejoin', 'unused', 'fenced', 'foreign'] as const;

/** The largest number that the wire format can express. */
export const wireNumberMax = Number.MAX_SAFE_INTEGER;

export function concatBytes(...parts: readonly Uint8Array[]): Buffer {
  return Buffer.concat(parts);
}

export function encodeUint8(value: number): Buffer {
  return Buffer.of(value);
}

export function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 0x7f; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) | 0x80);
  return Buffer.from([...bytes, rest]);
}

export function encodeText(value: string): Buffer {
  const bytes = Buffer.from(value);
  return concatBytes(varint(bytes.byteLength), bytes);
}

/** Encodes an id of 16 hexadecimal digits. */
export function encodeId(hex: string): Buffer {
  return Buffer.from(hex, 'hex');
}

export function encodeTestVersionVector(entries: Iterable<readonly [string, number]>): Buffer {
  const parts = Array.from(entries, ([origin, sequence]) =>
    concatBytes(encodeId(origin), varint(sequence)),
  );
  return concatBytes(varint(parts.length), Buffer.concat(parts));
}

export interface TestCausalRecordHeader {
  readonly group?: number;
  readonly origin: string;
  readonly sequence: number;
  readonly stamp: number;
  readonly dependencies?: Iterable<readonly [string, number]>;
}

export function encodeTestCausalRecord(
  kind: number,
  head: TestCausalRecordHeader,
  ...body: readonly Uint8Array[]
): Buffer {
  const { group = 0, origin, sequence, stamp, dependencies = [] } = head;
  return concatBytes(
    encodeUint8(kind),
    varint(group),
    encodeId(origin),
    varint(sequence),
    varint(stamp),
    encodeTestVersionVector(dependencies),
    ...body,
  );
}

export interface IncarnationStartBody {
  readonly node: string;
  readonly start?: number;
  readonly address: string;
  readonly abandons?: readonly string[];
  readonly vouches?: Iterable<readonly [string, number]>;
  readonly handsIn?: number;
}

export function encodeIncarnationStart(head: TestCausalRecordHeader, body: IncarnationStartBody): Buffer {
  const { node, start = 1, address, abandons = [], vouches = [], handsIn = 0 } = body;
  const lists = [varint(abandons.length), ...abandons.map(encodeId), encodeTestVersionVector(vouches)];
  const rest = [encodeUint8(0), ...lists, varint(handsIn)];
  return encodeTestCausalRecord(
    recordKinds.opening,
    head,
    encodeId(node),
    varint(start),
    encodeText(address),
    ...rest,
  );
}

export function encodeMemberChange(
  head: TestCausalRecordHeader,
  address: string,
  present: boolean,
): Buffer {
  return encodeTestCausalRecord(
    recordKinds.member,
    head,
    encodeText(address),
    encodeUint8(present ? 1 : 0),
  );
}

export function encodeTestReplicationBatch(epoch: number, list: readonly Uint8Array[]): Buffer {
  const framed = list.flatMap((each) => [varint(each.byteLength), each]);
  return concatBytes(varint(epoch), encodeUint8(0), ...framed);
}
