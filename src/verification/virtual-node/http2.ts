const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

export const startsHttp2 = (bytes: Buffer): boolean => bytes.subarray(0, preface.length).equals(preface);

/**
 * Cuts what an HTTP/2 session has written into its frames (RFC 9113, 4.1). A preface stays with the first.
 */
export function http2Frames(bytes: Buffer): Buffer[] {
  const frames: Buffer[] = [];
  for (let start = 0; start < bytes.length; ) {
    const header = start === 0 && startsHttp2(bytes) ? preface.length : start;
    const end = header + 9 <= bytes.length ? header + 9 + bytes.readUIntBE(header, 3) : bytes.length;
    frames.push(bytes.subarray(start, end));
    start = end;
  }
  return frames;
}
