import { isUtf8 } from 'node:buffer';
import { ImportError } from '../problems.ts';
import type { Questions } from './questions.ts';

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

/** Workbooks in ZIP and in Excel's older format, PDF, vCard, iCalendar, HTML and XML. */
const otherFormats = ['PK\x03\x04', '\xd0\xcf\x11\xe0', '%PDF', 'BEGIN:V', '<!', '<?xml', '<html'];
const headBytes = 1_024;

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

function askEncoding(bytes: Buffer, questions: Questions): string {
  const [first, second, third] = bytes
    .toString('latin1')
    .matchAll(/\w{0,12}[\x80-\xff][\w\x80-\xff]{0,11}/g);
  const example = Buffer.from([first, second, third].join(' ').trim(), 'latin1');
  const options = legacyEncodings.map((value) => ({
    value,
    label: `${new TextDecoder(value).decode(example)} (${value})`,
  }));

  const answer = questions.ask('encoding', '', options);
  if (answer === null) throw new ImportError('ask_encoding');
  return answer;
}
