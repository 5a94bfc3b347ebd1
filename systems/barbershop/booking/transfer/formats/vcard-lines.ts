// Android and Outlook write vCard 2.1, which ical.js does not read. This rewrites its lines as version 3.0.

const quotedPrintablePattern = /;(ENCODING=)?QUOTED-PRINTABLE/i;

/** The unfolded lines of a file of vCards. */
export function* vcardLinesOf(text: string): Generator<string> {
  let pieces: string[] = [];
  let isQuotedPrintable = false;

  for (const [, line = ''] of text.matchAll(/([^\r\n]*)(?:\r*\n|\r+|$)/g)) {
    const last = pieces.at(-1) ?? '';
    if (isQuotedPrintable && last.endsWith('=')) pieces.splice(-1, 1, last.slice(0, -1), line);
    else if (/^[ \t]/.test(line)) pieces.push(line.slice(1));
    else if (line !== '') {
      if (pieces.length > 0) yield upgraded(pieces.join(''));
      pieces = [line];
      isQuotedPrintable = quotedPrintablePattern.test(headOf(line));
    }
  }
  yield upgraded(pieces.join(''));
}

/** A property's name and parameters. */
const headOf = (line: string): string => line.split(':', 1)[0] ?? '';

function upgraded(line: string): string {
  const head = headOf(line);
  const value = line.slice(head.length);
  const withNamedParameters = head.replace(/;(?=[\w-]+(;|$))/g, ';TYPE=');
  if (!quotedPrintablePattern.test(head)) return withNamedParameters + value;

  const [, charset = 'utf-8'] = /;CHARSET=([\w-]+)/i.exec(head) ?? [];
  return withNamedParameters + decodeQuotedPrintable(value, charset).replace(/\r\n?|\n/g, '\\n');
}

/** A value in an unknown character set stays encoded, so that nothing of it is lost. */
function decodeQuotedPrintable(value: string, charset: string): string {
  const bytes = Buffer.from(value)
    .toString('latin1')
    .replace(/=([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  try {
    return new TextDecoder(charset, { fatal: true }).decode(Buffer.from(bytes, 'latin1'));
  } catch {
    return value;
  }
}
