import { describe, expect, it } from 'vitest';
import { chunkedBodyLengthSentinel, untilCloseBodyLengthSentinel } from './index.ts';
import type { HttpParseTestResult } from './testing/messages.ts';
import { parseAtEveryChunkBoundary } from './testing/splits.ts';

const read = (method: string, ...lines: string[]): HttpParseTestResult =>
  parseAtEveryChunkBoundary(`${lines.join('\r\n')}\r\n\r\n`, { answersTo: [method] });

const about = (method: string, ...lines: string[]) => read(method, ...lines).messages[0]?.about;

describe('a response', () => {
  const length = 'Content-Length: 5';
  const coding = 'Transfer-Encoding: chunked';
  const close = 'Connection: close';

  it.each([
    ['GET', 'HTTP/1.1 200 OK', [length], 5, true],
    ['GET', 'HTTP/1.1 200 OK', [coding], chunkedBodyLengthSentinel, true],
    ['GET', 'HTTP/1.1 200 OK', [], untilCloseBodyLengthSentinel, false],
    ['GET', 'HTTP/1.1 200 OK', ['Content-Length: 0', close], 0, false],
    ['GET', 'HTTP/1.1 200 OK', ['Content-Length: 0', close, 'Connection: keep-alive'], 0, false],
    ['GET', 'HTTP/1.0 200 OK', [length], 5, false],
    ['GET', 'HTTP/1.0 200 OK', [length, 'Connection: keep-alive'], 5, true],
    ['HEAD', 'HTTP/1.1 200 OK', [length], 0, true],
    ['HEAD', 'HTTP/1.1 200 OK', [coding], 0, true],
    ['HEAD', 'HTTP/1.1 200 OK', [], 0, true],
    ['GET', 'HTTP/1.1 304 Not Modified', [length], 0, true],
    ['GET', 'HTTP/1.1 204 No Content', [], 0, true],
    ['GET', 'HTTP/1.1 204 No Content', ['Content-Length: 0'], 0, true],
    ['GET', 'HTTP/1.1 100 Continue', [], 0, true],
    // The server may send the body that it declares, so the connection cannot be reused.
    ['GET', 'HTTP/1.1 204 No Content', [length], 0, false],
    ['GET', 'HTTP/1.1 204 No Content', [coding], 0, false],
    ['GET', 'HTTP/1.1 103 Early Hints', [coding], 0, false],
  ])(
    'response to %s: %s %j has %d bytes, kept alive %s',
    (method, line, fields, bodyLength, isKeptAlive) => {
      expect(about(method, line, ...fields)).toEqual({
        status: Number(line.split(' ')[1]),
        bodyLength,
        isKeptAlive,
      });
    },
  );

  it.each(['HTTP/1.1 200', 'HTTP/1.1 200 ', 'HTTP/1.1 200 Tr\xe8s\tbien', 'HTTP/1.1 999 ?'])(
    'a response may have the status line %j',
    (line) => {
      expect(about('GET', line, length)?.status).toBeGreaterThanOrEqual(200);
    },
  );

  it('a response can follow another, whether interim, chunked, sized or ended by close', () => {
    const text = [
      'HTTP/1.1 100 Continue\r\n\r\n',
      `HTTP/1.1 200 OK\r\n${coding}\r\n\r\n2\r\nab\r\n0\r\n\r\n`,
      `HTTP/1.1 404 Not Found\r\n${length}\r\n\r\nhello`,
      'HTTP/1.1 200 OK\r\n\r\nall the rest\r\n\r\n',
    ].join('');
    const { messages, isBetween } = parseAtEveryChunkBoundary(text, { answersTo: ['GET'] });
    expect(messages.map(({ body }) => body)).toEqual(['', 'ab', 'hello', 'all the rest\r\n\r\n']);
    expect(isBetween).toBe(false);
  });
});

describe('a response is rejected', () => {
  it.each([
    'HTTP/1.1 20 OK',
    'HTTP/1.1 2000 OK',
    'HTTP/1.1 020 OK',
    'HTTP/1.1  200 OK',
    'HTTP/1.1 200\tOK',
    'HTTP/2 200 OK',
    'HTTP/2.0 200 OK',
    'http/1.1 200 OK',
    'HTTP/1.1 OK',
    ' HTTP/1.1 200 OK',
    '200 OK',
    '',
  ])('rejects a response for the status line %j', (line) => {
    expect(read('GET', line).problem?.message).toBe('The first line is not a status line.');
  });

  it.each([
    ['Content-Length: 5', 'Content-Length: 5'],
    ['Content-Length: 5, 5'],
    ['Content-Length: -5'],
    ['Content-Length:'],
    ['Content-Length: 5', 'Transfer-Encoding: chunked'],
    ['Transfer-Encoding: gzip, chunked'],
    ['Transfer-Encoding: chunked', 'Transfer-Encoding: chunked'],
  ])('rejects a response for the invalid framing headers %j', (...fields) => {
    const { messages, problem } = read('GET', 'HTTP/1.1 200 OK', ...fields);
    expect([messages, problem?.status]).toEqual([[], 400]);
    // Invalid framing is rejected even without a body, because it indicates a faulty sender or proxy.
    expect(read('HEAD', 'HTTP/1.1 200 OK', ...fields).messages).toEqual([]);
  });

  it('rejects a response for chunked encoding in HTTP/1.0, a folded header or a control character', () => {
    expect(read('GET', 'HTTP/1.0 200 OK', 'Transfer-Encoding: chunked').messages).toEqual([]);
    expect(read('GET', 'HTTP/1.1 200 OK', 'X: 1', ' 2').messages).toEqual([]);
    expect(read('GET', 'HTTP/1.1 200 O\x00K').messages).toEqual([]);
  });
});
