import { readAddress } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';
import { readU16, readU32, writeU32 } from './wire.ts';

/** The identity and capabilities of a process: the payload of the first frame in each direction. */
export interface HelloMessage {
  readonly versionMin: number;
  readonly versionMax: number;
  /** Whether the process has a cluster key. */
  readonly keyed: boolean;
  /** A fresh nonce for this connection. */
  readonly nonce: Uint8Array;
  /** The initial flow-control window of each stream to this process. */
  readonly streamWindowBytes: number;
  /** The address at which the process can be dialled. */
  readonly address: string;
  /** Identifies the incarnation of the process, in printable ASCII. */
  readonly session: string;
  /** Application data. */
  readonly payload: Uint8Array;
  /** The service that the process says it is. An operator's program names none. */
  readonly service?: string | undefined;
}

export const nonceBytes = 32;
const fixedBytes = 2 + 2 + 1 + nonceBytes + 4;
const serviceBytesMax = 255;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });

/** Whether the text is a valid session. It appears unescaped in events and logs. */
export function isValidSessionId(text: string): boolean {
  return /^[ -~]+$/.test(text) && text.length <= limits.sessionBytesMax;
}

/**
 * The layout is: min u16 | max u16 | keyed u8 | nonce 32 | window u32 | address u8 + text | session u8 + text
 * | payload u16 + bytes | optionally service u8 + text. An earlier version ignores fields that a later one
 * appends, although the HMAC proof covers them.
 */
export function encodeHello(hello: HelloMessage): Uint8Array {
  const address = encoder.encode(hello.address);
  const session = encoder.encode(hello.session);
  const { payload } = hello;
  const bytes = new Uint8Array(fixedBytes + 1 + address.length + 1 + session.length + 2 + payload.length);
  bytes.set([hello.versionMin >>> 8, hello.versionMin, hello.versionMax >>> 8, hello.versionMax]);
  bytes[4] = hello.keyed ? 1 : 0;
  bytes.set(hello.nonce, 5);
  writeU32(bytes, 5 + nonceBytes, hello.streamWindowBytes);
  let at = fixedBytes;
  for (const text of [address, session]) {
    bytes[at] = text.length;
    bytes.set(text, at + 1);
    at += 1 + text.length;
  }
  bytes.set([payload.length >>> 8, payload.length], at);
  bytes.set(payload, at + 2);
  if (hello.service === undefined) return bytes;

  const service = encoder.encode(hello.service).subarray(0, serviceBytesMax);
  return new Uint8Array([...bytes, service.length, ...service]);
}

/** Returns undefined if the bytes are not a valid hello. */
export function decodeHello(bytes: Uint8Array): HelloMessage | undefined {
  if (bytes.length < fixedBytes) return undefined;
  const keyed = bytes[4] as number;
  const address = readText(bytes, fixedBytes, limits.addressBytesMax);
  const session = address && readText(bytes, address.end, limits.sessionBytesMax);
  if (keyed > 1 || address === undefined || session === undefined) return undefined;
  if (readAddress(address.text) === undefined || !isValidSessionId(session.text)) return undefined;
  const start = session.end + 2;
  if (bytes.length < start) return undefined;
  const end = start + readU16(bytes, session.end);
  if (end > bytes.length || end - start > limits.helloBytesMax) return undefined;
  return {
    versionMin: readU16(bytes, 0),
    versionMax: readU16(bytes, 2),
    keyed: keyed === 1,
    nonce: bytes.slice(5, 5 + nonceBytes),
    streamWindowBytes: readU32(bytes, 5 + nonceBytes),
    address: address.text,
    session: session.text,
    payload: bytes.slice(start, end),
    service: readText(bytes, end, serviceBytesMax)?.text,
  };
}

/** Reads a non-empty, length-prefixed string. */
function readText(
  bytes: Uint8Array,
  at: number,
  lengthMax: number,
): { readonly text: string; readonly end: number } | undefined {
  const length = bytes[at] ?? 0;
  const end = at + 1 + length;
  if (length === 0 || length > lengthMax || end > bytes.length) return undefined;
  try {
    return { text: decoder.decode(bytes.subarray(at + 1, end)), end };
  } catch {
    return undefined;
  }
}
