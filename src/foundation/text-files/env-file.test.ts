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
])('reads a file saved with %s', (_, bytes) => {
  expect({ ...parseEnvFile(bytes) }).toEqual({ TOY: 'Pokémon', NOTE: 'two\nlines', EMPTY: '' });
});

it('names every line that is not an assignment, without showing it', () => {
  expect(() => parseEnvFile(Buffer.from('A=1\nKEY: secret\nB= "unclosed\nC=3'))).toThrow(
    'line 2, 3 must be NAME=value with its quotes closed, or a # comment.',
  );
});

it.each([
  ['A=k9#Tq', 'k9#Tq'],
  ['A=#fff', '#fff'],
  ['A=x # why', 'x'],
  ['A= # why', ''],
  ['A="x # y"# why', 'x # y'],
  ['A={"a":"#"}', '{"a":"#"}'],
  ['A="1\\n2"', '1\n2'],
  ["A='1\\n2'", '1\\n2'],
])('reads %s without a warning', (line, A) => {
  expect(parseEnvFile(Buffer.from(line), expect.unreachable)).toEqual({ A });
});

it.each(['A="x"y', 'A="{\\"a\\":1}"', "A='it's'", 'A="x"#y"', 'A="5\\" #2"'])(
  'rejects %s, whose value would be truncated',
  (line) => {
    expect(() => parseEnvFile(Buffer.from(`\n${line}`))).toThrow('line 2: the value of A goes on after');
  },
);

it('warns of a comment that may be part of the value', () => {
  const warnings: string[] = [];
  expect(parseEnvFile(Buffer.from('A=room #12'), (each) => warnings.push(each))).toEqual({ A: 'room' });
  expect(warnings).toEqual([expect.stringContaining('line 1: the value of A ends before')]);
});
