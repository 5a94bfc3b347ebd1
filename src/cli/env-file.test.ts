import { expect, it } from 'vitest';
import { parseEnvFile } from './env-file.ts';

const text = '# prices\nTOY=Pokémon\n\nexport NOTE = "two\nlines" # why\nEMPTY=\n';

it.each([
  ['UTF-8', Buffer.from(text)],
  ['a byte order mark', Buffer.from(`\ufeff${text}`)],
  ['CRLF', Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['CR', Buffer.from(text.replaceAll('\n', '\r'))],
  ['lines of spaces', Buffer.from(`  \n${text.replace('\n\n', '\n \t\n')}`)],
  ['an indented comment', Buffer.from(`A=\n  # B=2\n${text}`.replace('A=\n', 'EMPTY=\n'))],
  ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16, big-endian', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['Windows-1252', Buffer.from(text, 'latin1')],
])('reads a file saved with %s', (_, bytes) => {
  expect({ ...parseEnvFile(bytes) }).toEqual({ TOY: 'Pokémon', NOTE: 'two\nlines', EMPTY: '' });
});

it('names every line that is not an assignment, without showing it', () => {
  expect(() => parseEnvFile(Buffer.from('A=1\nKEY: secret\nB= "unclosed\nC=3'))).toThrow(
    'line 2, 3 must be NAME=value with its quotes closed, or a # comment.',
  );
});
