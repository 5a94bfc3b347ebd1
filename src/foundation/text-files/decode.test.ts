import { expect, it } from 'vitest';
import { decodeTextFile } from './decode.ts';

const text = 'name\r\nPokémon’s 5 € \ufffd\r\n';
const latin1 = (bytes: string) => Buffer.from(bytes, 'latin1');

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE with a byte order mark', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE with a byte order mark', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('reads %s', (_name, bytes) => {
  expect(decodeTextFile(bytes)).toBe(text);
});

it.each([
  ['Windows-1252', latin1('name\r\nPok\xe9mon\r\n'), 2],
  ['Windows-1254', latin1('name\ng\xfcne\xfe\n'), 2],
  ['Mac OS Roman', latin1('name\rPok\x8emon\r'), 2],
  ['UTF-16 without a byte order mark', Buffer.from('name\n', 'utf16le'), 1],
  ['UTF-16 that is cut off', Buffer.from('\ufeffa\nb', 'utf16le').subarray(0, -1), 2],
  ['NUL', latin1('PK\n\0\0'), 2],
])('refuses %s and names the line', (_name, bytes, line) => {
  expect(() => decodeTextFile(bytes)).toThrow(`line ${line} is not UTF-8 text: save it as UTF-8.`);
});
