/** Classes of bytes, each a bit in `byteClassBits`. */
export const tokenByteBit = 1;
/** The bytes of a header value (RFC 9110, 5.5): visible ASCII, space, tab and everything above ASCII. */
export const valueByteBit = 2;
/** The bytes of a start line: visible ASCII and space. */
export const startLineByteBit = 4;

export const byteClassBits: Uint8Array = Uint8Array.from({ length: 256 }, (_, code) => {
  const isVisible = code > 0x20 && code < 0x7f;
  const isTokenCharacter = isVisible && /[\w!#$%&'*+.^`|~-]/.test(String.fromCharCode(code));
  const isSpace = code === 0x20;
  return (
    (isTokenCharacter ? tokenByteBit : 0) |
    (isVisible || isSpace || code === 0x09 || code >= 0x80 ? valueByteBit : 0) |
    (isVisible || isSpace ? startLineByteBit : 0)
  );
});

export const tab = 0x09;
export const lineFeed = 0x0a;
export const carriageReturn = 0x0d;
export const space = 0x20;
export const dash = 0x2d;
export const colon = 0x3a;
export const underscore = 0x5f;
