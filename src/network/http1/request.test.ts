import { describe, expect, it } from 'vitest';
import { chunkedBodyLengthSentinel } from './index.ts';
import { parseAtEveryChunkBoundary } from './testing/splits.ts';

const head = (...lines: string[]): string => `${lines.join('\r\n')}\r\n\r\n`;
const get = (...fields: string[]): string => head('GET /a?b=c HTTP/1.1', 'Host: shop', ...fields);

/** Returns the parsed properties of the only request in the text, which must be complete. */
function about(text: string): Readonly<Record<string, unknown>> {
  const { messages, problem, isBetween } = parseAtEveryChunkBoundary(text);
  expect({ problem, isBetween, count: messages.length }).toEqual({
    problem: undefined,
    isBetween: true,
    count: 1,
  });
  return messages[0]?.about ?? {};
}

describe('a request', () => {
  it('a request is parsed into method, target, host, body length and connection options', () => {
    expect(about(get('Accept: */*'))).toEqual({
      method: 'GET',
      target: '/a?b=c',
      isHttp10: false,
      bodyLength: 0,
      host: 'shop',
      isKeptAlive: true,
      upgrade: undefined,
      expectsContinue: false,
    });
  });

  it('a request can be pipelined, with or without a body', () => {
    const post = head('POST /b HTTP/1.1', 'Host: shop', 'Content-Length: 5');
    const chunks = head('PUT /c HTTP/1.1', 'Host: shop', 'Transfer-Encoding: Chunked');
    const text = `${get()}${post}GET /${chunks}3\r\nabc\r\n0\r\nX-Sum: 1\r\n\r\n\r\n${get()}`;
    const { messages, isBetween } = parseAtEveryChunkBoundary(text);
    expect(isBetween).toBe(true);
    expect(messages.map(({ about, body }) => [about.target, about.bodyLength, body])).toEqual([
      ['/a?b=c', 0, ''],
      ['/b', 5, 'GET /'],
      ['/c', chunkedBodyLengthSentinel, 'abc'],
      ['/a?b=c', 0, ''],
    ]);
    expect(messages[2]?.trailer).toEqual([['x-sum', '1', 0]]);
  });

  it.each([
    ['GET http://Shop.example:81/a HTTP/1.1', '/a', 'Shop.example:81'],
    ['GET HTTPS://[::1]?b HTTP/1.1', '/?b', '[::1]'],
    ['GET http://shop.example HTTP/1.1', '/', 'shop.example'],
    ['OPTIONS http://shop.example HTTP/1.1', '*', 'shop.example'],
    ['OPTIONS * HTTP/1.1', '*', 'other'],
    ['CONNECT shop.example:443 HTTP/1.1', 'shop.example:443', 'other'],
    ['GET //a/http://b HTTP/1.1', '//a/http://b', 'other'],
    ['get /a\\b|{} HTTP/1.2', '/a\\b|{}', 'other'],
  ])('yields the target and host of %s', (line, target, host) => {
    expect(about(head(line, 'Host: other'))).toMatchObject({ target, host });
  });

  it.each([
    ['GET / HTTP/1.1', ['Connection: close'], false],
    ['GET / HTTP/1.1', ['Connection: close', 'Connection: keep-alive'], false],
    ['GET / HTTP/1.1', ['Connection: Keep-Alive, Close'], false],
    ['GET / HTTP/1.1', ['Connection: closed'], true],
    ['GET / HTTP/1.0', [], false],
    ['GET / HTTP/1.0', ['Connection: Keep-Alive'], true],
    ['GET / HTTP/1.0', ['Connection: close', 'Connection: keep-alive'], false],
  ])('%s with %j: kept alive %s', (line, fields, isKeptAlive) => {
    expect(about(head(line, 'Host: shop', ...fields))).toMatchObject({ isKeptAlive });
  });

  it('a request requests an upgrade only in HTTP/1.1 with Connection: Upgrade', () => {
    const fields = ['Upgrade: WebSocket', 'Connection: keep-alive, Upgrade'];
    expect(about(get(...fields))).toMatchObject({ upgrade: 'websocket', isKeptAlive: true });
    expect(about(get('Upgrade: websocket'))).toMatchObject({ upgrade: undefined });
    expect(about(head('GET / HTTP/1.0', ...fields))).toMatchObject({ upgrade: undefined });
  });

  it('a request expects 100 Continue only in HTTP/1.1 and with a body', () => {
    const expects = (version: string, length: number): unknown => {
      const lines = [`PUT / HTTP/${version}`, 'Host: shop', `Content-Length: ${length}`];
      return about(`${head(...lines, 'Expect: 100-Continue')}${'x'.repeat(length)}`).expectsContinue;
    };
    expect([expects('1.1', 1), expects('1.1', 0), expects('1.0', 1)]).toEqual([true, false, false]);
    expect(about(get('Expect: tea')).expectsContinue).toBe(false);
  });

  it('a request needs no Host in HTTP/1.0', () => {
    expect(about('GET / HTTP/1.0\r\n\r\n')).toMatchObject({ isHttp10: true, host: undefined });
  });

  it('a request may be preceded by at most two empty lines', () => {
    expect(about(`\r\n\r\n${get()}`)).toMatchObject({ target: '/a?b=c' });
    expect(parseAtEveryChunkBoundary(`\r\n\r\n\r\n${get()}`).problem?.message).toMatch(/empty lines/);
  });
});

describe('a request is refused', () => {
  const refusedLines: [string, RegExp, number?][] = [
    ['GET /', /not a request/],
    ['GET / ', /not a request/],
    ['GET  / HTTP/1.1', /not a request/],
    ['GET /a b HTTP/1.1', /not a request/],
    ['GET /  HTTP/1.1', /not a request/],
    ['GET / HTTP/1.1 ', /not a request/],
    [' GET / HTTP/1.1', /not a request/],
    ['GET HTTP/1.1', /not a request/],
    ['G(T / HTTP/1.1', /not a request/],
    ['GET /#a HTTP/1.1', /not a request/],
    ['GET / http/1.1', /not a request/],
    ['GET / HTTP/1', /not a request/],
    ['GET / HTTP/1.10', /not a request/],
    ['GET / HTTP/01.1', /not a request/],
    ['GET / HTTP/ 1.1', /not a request/],
    ['GET / HTTP/1,1', /not a request/],
    ['GET / HTTP/2.0', /Only HTTP\/1\.1/, 505],
    ['GET / HTTP/0.9', /Only HTTP\/1\.1/, 505],
    ['GET\t/ HTTP/1.1', /not allowed/],
    ['GET /\0 HTTP/1.1', /not allowed/],
    ['GET /\x7f HTTP/1.1', /not allowed/],
    ['GET /\xe9 HTTP/1.1', /not allowed/],
    ['GET /a\rb HTTP/1.1', /bare carriage return/],
    ['GET / HTTP/1.1\nX: 1', /bare line feed/],
    ['GET * HTTP/1.1', /address is not valid/],
    ['GET a HTTP/1.1', /address is not valid/],
    ['GET ftp://shop/ HTTP/1.1', /address is not valid/],
    ['GET http:///a HTTP/1.1', /address is not valid/],
    ['GET http://user@shop/ HTTP/1.1', /address is not valid/],
    ['CONNECT shop/a HTTP/1.1', /no host and port/],
  ];
  it.each(refusedLines)('rejects a request for the request line %j', (line, message, status = 400) => {
    const { messages, problem } = parseAtEveryChunkBoundary(head(line, 'Host: shop'));
    expect(messages).toEqual([]);
    expect(problem).toEqual({ status, message: expect.stringMatching(message) });
  });

  it.each([
    [[], /Host is missing/],
    [['Host: a', 'Host: a'], /more than one Host/],
    ...['', ':80', 'a b', 'a/b', 'user@a', 'a, b', 'a,b', 'a:b', '[::1', 'a\xe9'].map((host) => [
      [`Host: ${host}`],
      /not a host name/,
    ]),
  ] as [string[], RegExp][])('rejects a request for the Host headers %j', (fields, message) => {
    const { messages, problem } = parseAtEveryChunkBoundary(head('GET / HTTP/1.1', ...fields));
    expect(messages).toEqual([]);
    expect(problem).toEqual({ status: 400, message: expect.stringMatching(message) });
  });

  const lengths = ['+5', '-1', '-0', '0x5', '5, 5', '5,5', '', '5 5', '5.0', '1e1', '1_0', '05', '00', '٥'];
  const codings = [
    '',
    'gzip',
    'identity',
    'xchunked',
    'chunked, gzip',
    'gzip, chunked',
    'chunked, chunked',
  ];
  const odd = [
    ', chunked',
    'chunked,',
    'chunked;a=b',
    '"chunked"',
    'chunked\xa0',
    'chunked\x0b',
    '\x0bchunked',
  ];
  it.each([
    ...lengths.map((value) => [`Content-Length: ${value}`]),
    [`Content-Length: ${'9'.repeat(16)}`],
    ['Content-Length: 5', 'Content-Length: 5'],
    ['Content-Length: 5', 'Content-Length: 6'],
    ['Content-Length: 5', 'Transfer-Encoding: chunked'],
    ['transfer-encoding: chunked', 'content-length: 5'],
    ['Transfer-Encoding: chunked', 'Transfer-Encoding: chunked'],
    ['Transfer-Encoding: chunked', 'Transfer-Encoding: identity'],
    ...[...codings, ...odd].map((value) => [`Transfer-Encoding: ${value}`]),
  ])('rejects a request for the invalid framing headers %j', (...fields) => {
    const text = head('POST / HTTP/1.1', 'Host: shop', ...fields);
    const { messages, problem } = parseAtEveryChunkBoundary(`${text}hello`);
    expect([messages, problem?.status]).toEqual([[], 400]);
  });

  it('rejects a request for chunked encoding in HTTP/1.0', () => {
    const { problem } = parseAtEveryChunkBoundary(head('POST / HTTP/1.0', 'Transfer-Encoding: chunked'));
    expect(problem).toEqual({ status: 400, message: 'HTTP/1.0 knows no Transfer-Encoding.' });
  });
});
