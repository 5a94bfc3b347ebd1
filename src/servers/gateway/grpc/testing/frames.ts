/** Raw HTTP/2 frames (RFC 9113), for input that no client library sends. The default stream is 1. */
export const http2ConnectionPreface = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  frame(4, 0, 0),
]);

/** The SETTINGS acknowledgement. Until it arrives, the peer accepts only 65,535 bytes per stream. */
export const http2SettingsAckFrame = frame(4, 1, 0);

/** Builds the HEADERS frame of a call, and leaves the stream open. */
export function http2HeadersFrame(path: string, stream = 1): Buffer {
  const fields = {
    ...{ ':method': 'POST', ':scheme': 'http', ':path': path, ':authority': 'test' },
    ...{ 'content-type': 'application/grpc', te: 'trailers' },
  };
  // Literal fields without an index (RFC 7541, 6.2.2), all shorter than 127 bytes.
  const literals = Object.entries(fields).flatMap(([name, value]) => [
    Buffer.from([0, name.length]),
    Buffer.from(name),
    Buffer.from([value.length]),
    Buffer.from(value),
  ]);
  return frame(1, 4, stream, Buffer.concat(literals));
}

export const http2DataFrame = (bytes: number): Buffer => frame(0, 0, 1, Buffer.alloc(bytes));

export const http2ResetStreamFrame = (code: number): Buffer => frame(3, 0, 1, Buffer.from([0, 0, 0, code]));

function frame(type: number, flags: number, stream: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  const head = Buffer.alloc(9);
  head.writeUIntBE(payload.length, 0, 3);
  head[3] = type;
  head[4] = flags;
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}
