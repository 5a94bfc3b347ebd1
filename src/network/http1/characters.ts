/** Classes of bytes, each a bit in `httpCharFlagsByByte`. */
export const httpTokenCharFlag = 1;
/** The bytes of a header value (RFC 9110, 5.5): visible ASCII, space, tab and everything above ASCII. */
export const headerValueCharFlag = 2;
/** The bytes of a start line: visible ASCII and space. */
export const startLineCharFlag = 4;

export const httpCharFlagsByByte: Uint8Array = Uint8Array.from({ length: 256 }, (_, code) => {
  const isVisible = code > 0x20 && code < 0x7f;
  const isTokenCharacter = isVisible && /[\w!#$%&'*+.^`|~-]/.test(String.fromCharCode(code));
  const isSpace = code === 0x20;
  return (
    (isTokenCharacter ? httpTokenCharFlag : 0) |
    (isVisible || isSpace || code === 0x09 || code >= 0x80 ? headerValueCharFlag : 0) |
    (isVisible || isSpace ? startLineCharFlag : 0)
  );
});

export const tabByte = 0x09;
export const lineFeed = 0x0a;
export const carriageReturn = 0x0d;
export const spaceByte = 0x20;
export const dashByte = 0x2d;
export const colonByte = 0x3a;
export const underscoreByte = 0x5f;
