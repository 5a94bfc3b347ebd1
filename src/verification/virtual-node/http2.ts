const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

export const startsWithHttp2Preface = (bytes: Buffer): boolean =>
  bytes.subarray(0, preface.length).equals(preface);

/**
 * Splits the output of an HTTP/2 session into frames (RFC 9113, 4.1). A connection preface stays attached to
 * the first frame.
 */
export function http2Frames(bytes: Buffer): Buffer[] {
  const frames: Buffer[] = [];
  for (let start = 0; start < bytes.length;) {
    const header = start === 0 && startsWithHttp2Preface(bytes) ? preface.length : start;
    const end = header + 9 <= bytes.length ? header + 9 + bytes.readUIntBE(header, 3) : bytes.length;
    frames.push(bytes.subarray(start, end));
    start = end;
  }
  return frames;
}
