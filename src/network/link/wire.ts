/**
 * The bytes on a connection, version 3. Each side first sends the magic, then frames:
 *
 *     length u32 | type u8 | zero u8 | kind u16 | id u32 | payload
 *
 * in network order; `length` is that of the payload. A field that a type does not use is zero. The magic,
 * this header and the hello never change; everything else may with the version the hellos agree on. The
 * golden bytes in wire.test.ts change together with `linkVersionMax`.
 */
export const magic: Uint8Array = new TextEncoder().encode('HOLDLNK1');
export const frameHeaderBytes = 12;

export const linkVersionMin = 3;
export const linkVersionMax = 3;

export const linkFrameTypes = {
  /** The frame that identifies the sender; see `encodeHello`. */
  hello: 1,
  /**
   * Proves knowledge of the key with an HMAC; empty without a key. id: the number of the last `adopt` seen
   * from this peer.
   */
  proof: 2,
  /**
   * The peer with the smaller address has chosen this connection as the link. id: the sequence number of that
   * choice (see `core/contest.ts`).
   */
  adopt: 3,
  /**
   * Refuses the connection and ends the handshake. Its kind is one of `connectionRefusalCodes`, and its
   * payload is the reason as text.
   */
  refuse: 4,

  heartbeat: 16,
  message: 17,
  request: 18,
  /** The response to a request. Its id is that of the request, as in a `rejection`. */
  answer: 19,
  /** Refuses a request. Its payload is the reason as text. */
  rejection: 20,
  /** Opens a stream. Its id is odd if the dialling side opens it, and even if the accepting side does. */
  streamOpen: 21,
  streamData: 22,
  streamEnd: 23,
  /** Resets a stream. Its payload is the reason as text. */
  streamReset: 24,
  /** Grants flow-control credit. Its payload is the number of additional bytes that may be sent, as a u32. */
  credit: 25,
  /** The last frame of a deliberate close. */
  close: 26,
  /**
   * Its payload is the `traceparent` (W3C Trace Context, version 00) of the trace that the next message
   * belongs to.
   */
  trace: 27,
  /** The sender has given up the request with this id. It still gets an `answer` or a `rejection`. */
  cancel: 28,
} as const;

/** The length of a version 00 `traceparent`. */
export const traceparentBytes = 55;

interface Shape {
  readonly kind: boolean;
  readonly id: boolean;
  /** The allowed payload lengths, or undefined for any length. */
  readonly length?: readonly number[];
}

const plain: Shape = { kind: false, id: false, length: [0] };
const shapes: readonly (Shape | undefined)[] = Object.assign([] as (Shape | undefined)[], {
  [linkFrameTypes.hello]: { kind: false, id: false },
  [linkFrameTypes.proof]: { kind: false, id: true, length: [0, 32] },
  [linkFrameTypes.adopt]: { kind: false, id: true, length: [0] },
  [linkFrameTypes.refuse]: { kind: true, id: false },
  [linkFrameTypes.heartbeat]: plain,
  [linkFrameTypes.message]: { kind: true, id: false },
  [linkFrameTypes.request]: { kind: true, id: true },
  [linkFrameTypes.answer]: { kind: false, id: true },
  [linkFrameTypes.rejection]: { kind: false, id: true },
  [linkFrameTypes.streamOpen]: { kind: true, id: true },
  [linkFrameTypes.streamData]: { kind: false, id: true },
  [linkFrameTypes.streamEnd]: { kind: false, id: true, length: [0] },
  [linkFrameTypes.streamReset]: { kind: false, id: true },
  [linkFrameTypes.credit]: { kind: false, id: true, length: [4] },
  [linkFrameTypes.close]: plain,
  [linkFrameTypes.trace]: { kind: false, id: false, length: [traceparentBytes] },
  [linkFrameTypes.cancel]: { kind: false, id: true, length: [0] },
});

/** Validates a header on its own. Returns a description such as "sent a frame of ...", if it is invalid. */
export function frameHeaderProblem(
  type: number,
  zero: number,
  kind: number,
  id: number,
  length: number,
): string | undefined {
  const shape = shapes[type];
  if (shape === undefined) return `sent a frame of the unknown type ${type}`;
  const isClean = zero === 0 && (shape.kind || kind === 0) && (shape.id || id === 0);
  if (!isClean) return `sent a frame of type ${type} with something where nothing belongs`;
  if (shape.length !== undefined && !shape.length.includes(length)) {
    return `sent a frame of type ${type} of a wrong length, ${length}`;
  }
  return undefined;
}

export function writeFrameHeader(
  bytes: Uint8Array,
  at: number,
  type: number,
  kind: number,
  id: number,
  length: number,
): void {
  writeU32(bytes, at, length);
  bytes[at + 4] = type;
  bytes[at + 5] = 0;
  bytes[at + 6] = kind >>> 8;
  bytes[at + 7] = kind;
  writeU32(bytes, at + 8, id);
}

export function writeU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

/** The caller must ensure that the array is long enough. */
export function readU16(bytes: Uint8Array, at: number): number {
  return ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
}

export function readU32(bytes: Uint8Array, at: number): number {
  return (readU16(bytes, at) * 0x1_0000 + readU16(bytes, at + 2)) >>> 0;
}
