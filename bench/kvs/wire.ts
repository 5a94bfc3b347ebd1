import { hash, randomUUID } from 'node:crypto';

/** The servers to send requests to, and the form of those requests. */
export interface StoreLoadTarget {
  readonly protocol: 'kvs' | 'etcd-json' | 'etcd-grpc' | 'redis';
  /** For example `127.0.0.1:8090`. Requests are spread evenly over the addresses. */
  readonly addresses: readonly string[];
  /** kvs only: the number of replicas that must store a write durably. */
  readonly copies?: number;
  /** kvs only: measured requests carry the causal metadata of an earlier response. */
  readonly isCausal?: boolean;
  /** Key numbers are padded to this width, 5 by default. redis-benchmark needs 12. */
  readonly keyDigits?: number;
}

export interface KeyValueDataset {
  readonly keys: number;
  readonly valueBytes: number;
}

export function benchKeyAtIndex({ keyDigits = 5 }: StoreLoadTarget, index: number): string {
  return `key-${String(index).padStart(keyDigits, '0')}`;
}

/** `<key>.<nonce>.<hash of both>`: a reader can verify it, and a server gains little by compressing it. */
export function verifiableValueForKey(
  key: string,
  bytes: number,
  nonce = randomUUID().slice(0, 8),
): string {
  const head = `${key}.${nonce}.`;
  const filler = hash('shake256', head, { outputLength: bytes, outputEncoding: 'base64url' });
  return (head + filler).slice(0, bytes);
}

/** A write if there is a value, otherwise a read. Reads from etcd are serializable. */
export function keyValueHttpRequest({ protocol, copies }: StoreLoadTarget, key: string, value?: string) {
  if (protocol === 'kvs') {
    const body = value === undefined ? '' : JSON.stringify({ value, 'causal-metadata': null, copies });
    return { method: value === undefined ? 'GET' : 'PUT', path: `/kvs/${key}`, body };
  }
  const rest = value === undefined ? { serializable: true } : { value: btoa(value) };
  const path = `/v3/kv/${value === undefined ? 'range' : 'put'}`;
  return { method: 'POST', path, body: JSON.stringify({ key: btoa(key), ...rest }) };
}

export const grpcHeaders = { 'content-type': 'application/grpc', te: 'trailers' };

/** The field numbers are those of etcd's rpc.proto: key 1, value 2, serializable 7. */
export function encodeEtcdGrpcRequest(key: string, value?: string) {
  const field = (number: number, text: string): number[] => {
    const length = text.length < 128 ? [text.length] : [text.length | 128, text.length >> 7];
    return [(number << 3) | 2, ...length, ...Buffer.from(text)];
  };
  const message = [...field(1, key), ...(value === undefined ? [7 << 3, 1] : field(2, value))];
  const body = Buffer.from([0, 0, 0, message.length >> 8, message.length, ...message]);
  return { path: `/etcdserverpb.KV/${value === undefined ? 'Range' : 'Put'}`, body };
}

/** The value in a framed RangeResponse: field 5 of its field 2. */
export function decodeEtcdRangeValue(response: Buffer): string | undefined {
  const pair = fieldOf(response.subarray(5), 2);
  return pair && fieldOf(pair, 5)?.toString();
}

function fieldOf(message: Buffer, wanted: number): Buffer | undefined {
  let at = 0;
  const varint = (): number => {
    const byte = message[at++] ?? 0;
    return byte < 128 ? byte : byte - 128 + 128 * varint();
  };
  while (at < message.length) {
    const [tag, number] = [varint(), varint()];
    if (tag >> 3 === wanted) return message.subarray(at, at + number);
    if ((tag & 7) === 2) at += number;
  }
  return undefined;
}
