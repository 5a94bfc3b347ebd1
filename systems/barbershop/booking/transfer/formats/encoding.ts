import { isUtf8 } from 'node:buffer';
import { ImportError } from '../../../contracts/files/problems.ts';
import type { Questions } from '../questions.ts';

/** What Excel and Numbers write in different countries, unless they are told to write Unicode. */
const legacyEncodings = [
  'windows-1252',
  'macintosh',
  'windows-1250',
  'windows-1251',
  'windows-1253',
  'windows-1254',
  'windows-1255',
  'windows-1256',
  'windows-1257',
  'shift_jis',
  'gbk',
  'big5',
  'euc-kr',
];

/** Excel's older format, PDF, iCalendar, HTML and XML. */
const otherFormats = ['\xd0\xcf\x11\xe0', '%PDF', 'BEGIN:VCALENDAR', '<!', '<?xml', '<html'];
const headBytes = 1_024;
const shownWordsMax = 3;
const wordBytesMax = 24;

/** Converts a text file to UTF-8. A few names do not reveal a legacy encoding, so the owner is asked. */
export function toUtf8(bytes: Buffer, questions: Questions): Buffer {
  const head = bytes.toString('latin1', 0, headBytes);
  const isBinary = head.includes('\0\0\0');
  if (isBinary || otherFormats.some((start) => head.startsWith(start))) throw new ImportError('not_csv');

  const encoding = utf16Of(head) ?? (isUtf8(bytes) ? 'utf-8' : askEncoding(bytes, questions));
  return encoding === 'utf-8' ? bytes : Buffer.from(new TextDecoder(encoding).decode(bytes));
}

function utf16Of(head: string): string | undefined {
  if (head.startsWith('\xff\xfe') || head[1] === '\0') return 'utf-16le';
  return head.startsWith('\xfe\xff') || head[0] === '\0' ? 'utf-16be' : undefined;
}

/** Offers each different reading once, with the words on which the encodings disagree most. */
function askEncoding(bytes: Buffer, questions: Questions): string {
  const decoders = legacyEncodings.map((encoding) => new TextDecoder(encoding));
  const countReadings = (word: Buffer): number => new Set(decoders.map((each) => each.decode(word))).size;
  const words = sampleWordsOf(bytes).sort((one, other) => countReadings(other) - countReadings(one));

  const optionsByReading = new Map<string, { value: string; label: string }>();
  for (const decoder of decoders) {
    const decoded = words.map((word) => decoder.decode(word));
    const reading = decoded.join(' ');
    const label = `${decoded.slice(0, shownWordsMax).join(' ')} (${decoder.encoding})`;
    if (!optionsByReading.has(reading)) optionsByReading.set(reading, { value: decoder.encoding, label });
  }

  const answer = questions.ask('encoding', '', [...optionsByReading.values()]);
  if (answer === null) throw new ImportError('ask_encoding');
  return answer;
}

/** For each byte outside ASCII, the first word that has it. */
function sampleWordsOf(bytes: Buffer): Buffer[] {
  const words = new Set<string>();
  for (let byte = 0x80; byte <= 0xff; byte++) {
    const at = bytes.indexOf(byte);
    if (at < 0) continue;

    const nearby = bytes.toString('latin1', Math.max(0, at - wordBytesMax), at + wordBytesMax);
    words.add(nearby.split(/[\t\r\n ,;"]/).find((word) => word.includes(String.fromCharCode(byte))) ?? '');
  }
  return [...words].map((word) => Buffer.from(word, 'latin1'));
}
