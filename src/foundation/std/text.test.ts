import { expect, it } from 'vitest';
import { decodeTextFile } from './text.ts';

const text = 'name\r\nPokémon’s 5 €\r\n';
const latin1 = (bytes: string) => Buffer.from(bytes, 'latin1');

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE with a byte order mark', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE with a byte order mark', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['UTF-16LE', Buffer.from(text, 'utf16le')],
  ['UTF-16BE', Buffer.from(text, 'utf16le').swap16()],
])('reads %s', (_name, bytes) => {
  expect(decodeTextFile(bytes)).toMatchObject({ text, isGuessed: false });
});

it('guesses a Western code page and marks the result as guessed', () => {
  const windows = decodeTextFile(latin1('name\r\nPok\xe9mon\x92s 5 \x80\r\n'));
  expect(windows).toEqual({ text, encoding: 'windows-1252', isGuessed: true });
  expect(decodeTextFile(latin1('name\rPok\x8emon\r')).text).toBe('name\rPokémon\r');
  for (const name of ['Größe', 'Fußball\xae', 'CAFÉ', 'ação']) {
    expect(decodeTextFile(latin1(`name\n${name}\n`)).text).toBe(`name\n${name}\n`);
  }
});

it.each([
  ['DOS', latin1('name\r\nPok\x82mon\r\n')],
  ['Mac OS Roman', latin1('name\nPok\x8emon\n')],
  ['Cyrillic', latin1('name\n\xcc\xff\xf7\n')],
  ['Central European', latin1('name\nPi\xb3ka\n')],
  ['Shift JIS', latin1('name\n\x82\xa8\x82\xe0\x82\xbf\x82\xe1\n')],
  ['UTF-8 and Windows-1252 together', Buffer.concat([latin1('Pok\xe9mon\n'), Buffer.from('Bär\n')])],
  ['binary data', latin1('PK\n\0\0')],
])('rejects %s and names the line', (_name, bytes) => {
  expect(() => decodeTextFile(bytes)).toThrow(/^line 2 .* Save the file as UTF-8/);
});
