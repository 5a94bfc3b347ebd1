export interface DecodedText {
  /** The text, without a byte order mark. */
  readonly text: string;
  /**
   * Whether the text was decoded with a legacy code page. That is a guess, because the bytes do not identify
   * their code page.
   */
  readonly isGuessed: boolean;
  readonly encoding: string;
}

/**
 * Decodes a text file as editors, spreadsheets and PowerShell save it: UTF-8 or UTF-16, with or without a
 * byte order mark, or a Western legacy code page. Throws an Error that names the line if the result would
 * be garbled.
 */
export function decodeTextFile(bytes: Uint8Array): DecodedText {
  const encoding = utf16Of(bytes);
  if (encoding !== undefined) return checked(bytes, encoding, [/[\0\ufffd]/]);
  if (!isUtf8(bytes)) {
    // Only the classic Mac OS formats of Excel end lines with a lone carriage return.
    const isMac = bytes.includes(0x0d) && !bytes.includes(0x0a);
    return { ...checked(bytes, isMac ? 'macintosh' : 'windows-1252', implausible), isGuessed: true };
  }
  return checked(bytes, 'utf-8', [/\0/]);
}

/**
 * What another code page looks like when it is read as a Western one: unassigned bytes, a symbol inside a
 * word (DOS, Central European), or a run of accented letters (Cyrillic, Greek, East Asian).
 */
const implausible = [
  /[\0\x80-\x9f‚ƒ†‡ˆ‰˜¤¦¨¯¸]/,
  /\p{L}[„”¡¢£¥§¹³¼½¾±¶¿]\p{L}|\p{Ll}[ŽŠŒŸ]/u,
  /[À-ÿ]{4}|(?<!\p{L})[À-ÿ]{3}/u,
  // Matches UTF-8 sequences that were misread as a Western code page, because the file also contains bytes
  // that are not UTF-8.
  /[ÂÃ][\xa0-\xbf–œŸ„]|â€|ï»¿/,
];

/** Detects UTF-16 by its byte order mark, or else by the zero byte of an ASCII first character. */
function utf16Of([first, second]: Uint8Array): string | undefined {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return undefined;
}

function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}

function checked(bytes: Uint8Array, encoding: string, garbled: readonly RegExp[]): DecodedText {
  // Streaming avoids a shortcut of some Node 22 releases that reads Windows-1252 as Latin-1.
  const decoder = new TextDecoder(encoding);
  const text = decoder.decode(bytes, { stream: true }) + decoder.decode();
  const at = garbled.map((pattern) => text.search(pattern)).find((index) => index >= 0);
  if (at === undefined) return { text, encoding, isGuessed: false };
  const line = text.slice(0, at).split(/\r\n?|\n/).length;
  throw new Error(`line ${line} is in an unknown encoding, or is not text. Save the file as UTF-8.`);
}
