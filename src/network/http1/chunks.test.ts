import { describe, expect, it } from 'vitest';
import { ChunkedBodyDecoder, HeaderNameMatcher, httpHeadIncomplete, limits } from './index.ts';
import type { HttpParseTestResult } from './testing/messages.ts';
import { parseAtEveryChunkBoundary } from './testing/splits.ts';

const head = 'POST / HTTP/1.1\r\nHost: shop\r\nTransfer-Encoding: chunked\r\n\r\n';
const next = 'GET /next HTTP/1.1\r\nHost: shop\r\n\r\n';
const read = (body: string): HttpParseTestResult => parseAtEveryChunkBoundary(head + body + next);

describe('chunked encoding', () => {
  it.each([
    ['0\r\n\r\n', ''],
    ['5\r\nhello\r\n0\r\n\r\n', 'hello'],
    ['5\r\nhello\r\n6\r\n world\r\n0\r\n\r\n', 'hello world'],
    ['a\r\nhelloworld\r\n0\r\n\r\n', 'helloworld'],
    ['A\r\nhelloworld\r\n00\r\n\r\n', 'helloworld'],
    ['00000000000f\r\n0\r\n\r\n0\r\n\r\nhello\r\n0\r\n\r\n', '0\r\n\r\n0\r\n\r\nhello'],
    ['1;a\r\nx\r\n0;b=c;d="e;\\"\t\xfc";f=g\r\n\r\n', 'x'],
  ])('decodes %j to %j', (body, data) => {
    const { messages, problem } = read(body);
    expect(problem).toBeUndefined();
    expect(messages.map((message) => [message.about.target, message.body])).toEqual([
      ['/', data],
      ['/next', ''],
    ]);
  });

  it.each([
    ...['', ' 5', '5 ', '+5', '-1', '0x5', '1_0', 'g', '5 ;a=b', '5\t', '5,5', '\xb2'],
    ...['FFFFFFFFFFFFFFFF0', '0000000000005', '5\r', '5\n', '\r', '5;\n'],
    ...[
      '5;',
      '5;;',
      '5;=a',
      '5;a=',
      '5;a[=b',
      '5;a b',
      '5; a',
      '5;a =b',
      '5;a="b',
      '5;a="b"c',
      '5;a\0',
      '5;a\rb',
      '5;a\n',
    ],
  ])('rejects the chunk size line %j', (size) => {
    const { messages, problem } = read(`${size}\r\nhello\r\n0\r\n\r\n`);
    expect([messages.length, problem?.status]).toEqual([1, 400]);
  });

  it.each(['hello0', 'hello!\r\n', 'hello\n', 'hello\r\r\n', 'hell\r\n'])(
    'rejects chunk data that does not match its size: %j',
    (data) => {
      const { messages, problem } = read(`5\r\n${data}0\r\n\r\n`);
      expect([messages.length, problem?.status]).toEqual([1, 400]);
    },
  );

  it('limits the total size of chunk extensions', () => {
    const small = { limits: { chunkExtensionBytesMax: 4 } };
    expect(
      parseAtEveryChunkBoundary(`${head}1;a\r\nx\r\n1;a=b\r\nx\r\n0\r\n\r\n`, small).problem,
    ).toBeUndefined();
    expect(parseAtEveryChunkBoundary(`${head}1;ab\r\nx\r\n1;a=b\r\nx\r\n0\r\n\r\n`, small).problem).toEqual(
      {
        status: 400,
        message: 'The extensions of the chunks are too long.',
      },
    );
  });

  it('passes chunk data on without copying it', () => {
    const reader = new ChunkedBodyDecoder(new HeaderNameMatcher(), limits);
    const pieces: Buffer[] = [];
    reader.reset();
    expect(reader.take(Buffer.from('3\r\n'), 0, (data) => pieces.push(data))).toBe(httpHeadIncomplete);
    const bytes = Buffer.from('abc');
    reader.take(bytes, 0, (data) => pieces.push(data));
    expect(pieces).toHaveLength(1);
    expect(pieces[0]).toBe(bytes);
  });
});

describe('a trailer', () => {
  it('a trailer is parsed like a header section', () => {
    const { messages } = read('0\r\nX-Sum: 1\r\nServer-Timing:  a \r\n\r\n');
    expect(messages[0]?.trailer).toEqual([
      ['x-sum', '1', 0],
      ['server-timing', 'a', 0],
    ]);
    expect(messages).toHaveLength(2);
  });

  it.each([
    ...['Content-Length: 5', 'Transfer-Encoding: chunked', 'Host: other', 'Connection: close', 'X-Own: 1'],
    ...['content_length: 5', 'X_Own: 1', 'Keep-Alive: 1', 'X : 1', ' X: 1', 'X: 1\n', 'X', '\n'],
  ])('a trailer is rejected when it contains %j', (line) => {
    const { messages, problem } = read(`0\r\n${line}\r\n\r\n`);
    expect([messages.length, problem?.status]).toEqual([1, 400]);
  });

  it('a trailer is rejected with 431 beyond trailerBytesMax', () => {
    const long = `0\r\nX: ${'x'.repeat(60)}\r\n\r\n`;
    const small = { limits: { trailerBytesMax: 64 } };
    expect(parseAtEveryChunkBoundary(head + long, small).problem?.status).toBe(431);
  });
});
