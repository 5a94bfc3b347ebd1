import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import { refusal } from '../errors.ts';
import { limits, type ServiceLimits } from '../limits.ts';
import type { RawConnection, RawResponse } from '../testing/raw-connection.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

let subject: ServiceUnderTest;
let connection: RawConnection;

async function start(timeouts: Partial<ServiceLimits> = {}): Promise<void> {
  subject = await startUnderTest(
    {
      http(app) {
        app.get('/echo', (request) => ({ query: request.query, body: request.body }));
        app.post('/echo', (request) => ({ body: request.body }));
        app.get('/keys/:key', (request) => request.params);
        for (const path of ['/', '/where']) {
          app.get(path, ({ raw, host }) => ({ url: raw.url, host }));
        }
      },
    },
    { host: steadyHost({ faultsAllowed: true }), limits: { lingerMs: 500, ...timeouts } },
  );
  connection = await subject.connect();
}

/** Only their own tests shorten the timeouts, which would cut off other requests on a busy machine. */
async function restartWithShortTimeouts(): Promise<void> {
  await subject.stop();
  await start({ headersTimeoutMs: 200, requestTimeoutMs: 300, timeoutCheckMs: 50 });
}

beforeEach(() => start());

/** After every test, the service must still serve requests and must have logged no error. */
afterEach(async () => {
  const next = await subject.connect();
  const answer = await next.send('GET', '/echo?msg=fine').answer();
  expect(answer).toMatchObject({ status: 200, body: '{"query":{"msg":"fine"}}' });
  expect(subject.logged.join('')).not.toMatch(/ERROR|FATAL/);
  await subject.stop();
});

function expectError(answer: RawResponse, status: number, code: string, message: RegExp): void {
  expect(answer.headers['content-type']).toBe('application/json; charset=utf-8');
  const body = JSON.parse(answer.body);
  expect({ status: answer.status, body }).toEqual({
    status,
    body: { error: { code, message: expect.stringMatching(message) } },
  });
}

describe('headers', () => {
  it('responds 431 to too many headers', async () => {
    // Together with Host, this is one header more than allowed.
    const fields = Array.from({ length: limits.headersMax }, (_, index) => `X-${index}: 1`);
    expect((await connection.send('GET', '/echo', fields.slice(1)).answer()).status).toBe(200);
    expectError(await connection.send('GET', '/echo', fields).answer(), 431, 'out_of_range', /200 headers/);
  });

  it('responds 431 to a flood of large headers, and closes the connection', async () => {
    connection.write('GET /echo HTTP/1.1\r\nHost: test\r\n');
    const line = `X-Flood: ${'x'.repeat(8_000)}\r\n`;
    for (let sent = 0; sent < 2_000_000; sent += line.length) connection.write(line);
    expectError(await connection.answer(), 431, 'out_of_range', /header is too large/);
    await connection.ended();
  });

  it('responds 431 to a single oversized header', async () => {
    connection.send('GET', '/echo', [`X-Flood: ${'x'.repeat(200_000)}`]);
    expectError(await connection.answer(), 431, 'out_of_range', /header is too large/);
  });

  it('responds 408 to incomplete headers, and closes the connection in time', async () => {
    await restartWithShortTimeouts();
    const startedAtMs = performance.now();
    connection.write('GET /echo HTTP/1.1\r\nHost: te');
    expectError(await connection.answer(), 408, 'deadline_exceeded', /in time/);
    await connection.ended();
    expect(performance.now() - startedAtMs).toBeLessThan(limits.headersTimeoutMs / 2);
  });

  it('responds 408 to headers that keep trickling in', async () => {
    await restartWithShortTimeouts();
    connection.write('GET /echo HTTP/1.1\r\n');
    const timer = setInterval(() => connection.write('X: 1\r\n'), 20);
    try {
      expectError(await connection.answer(), 408, 'deadline_exceeded', /in time/);
    } finally {
      clearInterval(timer);
    }
  });

  it('responds 400 without a Host header', async () => {
    connection.write('GET /echo HTTP/1.1\r\n\r\n');
    expectError(await connection.answer(), 400, 'invalid_argument', /Host/);
  });

  it('responds 400 to a second Host header', async () => {
    connection.send('GET', '/echo', ['Host: test']);
    expectError(await connection.answer(), 400, 'invalid_argument', /Host header once/);
  });

  it('accepts an HTTP/1.0 request without Host', async () => {
    connection.write('GET /echo HTTP/1.0\r\n\r\n');
    expect((await connection.answer()).status).toBe(200);
  });

  it.each([
    ['a space before the colon', 'X : 1'],
    ['a control character', 'X: \u0001'],
    ['two lengths', 'Content-Length: 1\r\nContent-Length: 2'],
    ['length and chunks', 'Content-Length: 1\r\nTransfer-Encoding: chunked'],
    ['a non-numeric length', 'Content-Length: many'],
  ])('responds 400 to headers with %s', async (_, field) => {
    connection.send('POST', '/echo', [field]);
    expectError(await connection.answer(), 400, 'invalid_argument', /not valid HTTP/);
    await connection.ended();
  });
});

describe('a request line', () => {
  it('a request line gets 414 when it is 100 KB long', async () => {
    connection.send('GET', `/echo?msg=${'x'.repeat(100 * 1024)}`);
    expectError(await connection.answer(), 414, 'out_of_range', /address is too long/);
    await connection.ended();
  });

  it('a request line gets 414 when it is 100 KB long on a reused connection', async () => {
    expect((await connection.send('GET', '/echo').answer()).status).toBe(200);
    connection.send('GET', `/echo?msg=${'x'.repeat(100 * 1024)}`);
    expectError(await connection.answer(), 414, 'out_of_range', /address is too long/);
  });

  it('a request line reaches the handler with a path parameter of thousands of characters', async () => {
    const key = '\u{1f600}'.repeat(5_000);
    const answer = await connection.send('GET', `/keys/${encodeURIComponent(key)}`).answer();
    expect(JSON.parse(answer.body)).toEqual({ key });
  });

  it.each(['/echo?msg=%', '/echo?msg=%zz', '/echo?msg=%ff', '/keys/%', '/keys/%c3%28', '/%'])(
    'a request line gets 400 for the invalid percent-encoding in %s',
    async (target) => {
      expectError(
        await connection.send('GET', target).answer(),
        400,
        'invalid_argument',
        /percent-encoding/,
      );
      expect((await connection.send('GET', '/echo').answer()).status).toBe(200);
    },
  );

  it.each(['GET /echo HTTP/9.9', 'GRAB /echo HTTP/1.1', '/echo', '{}', '\u0000\u0001\u0002\u0003'])(
    'a request line gets 400 when it is %j',
    async (line) => {
      connection.write(`${line}\r\n\r\n`);
      expectError(await connection.answer(), 400, 'invalid_argument', /not valid HTTP/);
      await connection.ended();
    },
  );

  it.each(['/keys/grüß', '/echo?msg=grüß', '/echo?msg=\u0001', '/echo#\u007f', 'echo'])(
    'a request line gets 400 for the invalid target %j',
    async (target) => {
      connection.write(`GET ${target} HTTP/1.1\r\nHost: test\r\n\r\n`);
      expectError(await connection.answer(), 400, 'invalid_argument', /percent-encode/);
    },
  );

  it.each([
    ['http://named:81/where?x=1', '/where?x=1', 'named:81'],
    ['HTTPS://[::1]/where', '/where', '[::1]'],
    ['http://named?x=1', '/?x=1', 'named'],
  ])('takes the host from the absolute-form target %s', async (target, url, host) => {
    const { body } = await connection.send('GET', target).answer();
    expect(JSON.parse(body)).toEqual({ url, host });
  });

  it('a request line is routed normally in absolute form, including 404 and 405', async () => {
    expect((await connection.send('GET', 'http://test/echo').answer()).status).toBe(200);
    expectError(await connection.send('GET', 'http://t/no').answer(), 404, 'not_found', /GET \/no\.$/);
    expect((await connection.send('PUT', 'http://t/echo').answer()).headers.allow).toBe('GET, HEAD, POST');
  });

  it.each(['ftp://test/echo', 'http://user@test/echo'])(
    'a request line gets 400 for the target %s',
    async (target) => {
      expectError(await connection.send('GET', target).answer(), 400, 'invalid_argument', /begins with \//);
    },
  );

  it('a request line gets 405 for CONNECT', async () => {
    connection.send('CONNECT', 'example.org:443');
    expectError(await connection.answer(), 405, 'unimplemented', /not a proxy/);
  });
});

describe('the first bytes of a connection', () => {
  it('a malformed HTTP/2 preface gets 400', async () => {
    connection.write('PRI * HTTP/2.0\r\n\r\nXX\r\n\r\n');
    expectError(await connection.answer(), 400, 'invalid_argument', /preface is malformed/);
    await connection.ended();
  });

  it('an HTTP/2 preface gets 505 if the service has no gRPC', async () => {
    connection.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    expectError(await connection.answer(), 505, 'unimplemented', /HTTP\/1.1 only/);
  });

  it('an HTTP/2 preface that stops halfway gets 408', async () => {
    await restartWithShortTimeouts();
    connection.write('PRI * HT');
    expectError(await connection.answer(), 408, 'deadline_exceeded', /in time/);
    await connection.ended();
  });

  it('a TLS handshake on a plaintext port gets 400 with an explanation', async () => {
    connection.write(Uint8Array.from([0x16, 0x03, 0x01, 0x00, 0xa5, 0x01, 0x00, 0x00, 0xa1, 0x03, 0x03]));
    expectError(await connection.answer(), 400, 'invalid_argument', /not TLS/);
  });

  it('a connection that sends nothing times out without a response', async () => {
    await restartWithShortTimeouts();
    await connection.ended();
    expect(connection.unread).toBe('');
  });

  it('a request that arrives one byte at a time is parsed as HTTP/1.1', async () => {
    for (const character of 'PUT /echo HTTP/1.1\r\nHost: test\r\n\r\n') {
      connection.write(character);
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect((await connection.answer()).status).toBe(405);
  });

  it('a reset after the first bytes of a connection does no harm', async () => {
    connection.write('GE');
    connection.socket.resetAndDestroy();
    await once(connection.socket, 'close');
  });
});

describe('a request body', () => {
  it.each([
    ['cut off', '{"a":', /Unexpected end/],
    ['not JSON, without echoing it', '{"password":secret}', /not JSON: Unexpected token 's'\.$/],
    ['prototype-polluting', '{"__proto__":{"admin":true}}', /__proto__/],
    ['polluting by constructor', '{"constructor":{"prototype":{"admin":true}}}', /constructor/],
  ])('a body gets 400 and keeps the connection open when it is %s', async (_, body, message) => {
    expectError(
      await connection.send('POST', '/echo', [], body).answer(),
      400,
      'invalid_argument',
      message,
    );
    expect((await connection.send('POST', '/echo', [], '[1]').answer()).body).toBe('{"body":[1]}');
  });

  it('a body gets 400 when it is not UTF-8', async () => {
    connection.write('POST /echo HTTP/1.1\r\nHost: test\r\nContent-Length: 4\r\n\r\n');
    connection.write(Uint8Array.from([0x22, 0xc3, 0x28, 0x22]));
    expectError(await connection.answer(), 400, 'invalid_argument', /UTF-8/);
  });

  it('a body gets 413 when its Content-Length exceeds the limit, even if all of it is sent', async () => {
    connection.send('POST', '/echo', [], 'x'.repeat(3 * limits.bodyBytesMax));
    expectError(await connection.answer(), 413, 'out_of_range', /1048576 bytes/);
    await connection.ended();
  });

  it('a body gets 413 when its chunks exceed the limit', async () => {
    connection.send('POST', '/echo', ['Transfer-Encoding: chunked']);
    const chunk = `10000\r\n${'x'.repeat(0x10000)}\r\n`;
    for (let sent = 0; sent < 2 * limits.bodyBytesMax; sent += 0x10000) connection.write(chunk);
    expectError(await connection.answer(), 413, 'out_of_range', /too large/);
    await connection.ended();
  });

  it('a body gets 408 when it stops halfway', async () => {
    await restartWithShortTimeouts();
    connection.write('POST /echo HTTP/1.1\r\nHost: test\r\nContent-Length: 100\r\n\r\n{"half":');
    expectError(await connection.answer(), 408, 'deadline_exceeded', /in time/);
    await connection.ended();
  });

  it('a body does no harm when the connection is reset halfway through it', async () => {
    connection.write('POST /echo HTTP/1.1\r\nHost: test\r\nContent-Length: 100\r\n\r\n{"half":');
    connection.socket.resetAndDestroy();
    await once(connection.socket, 'close');
  });

  it('a body gets 400 for invalid chunked encoding', async () => {
    connection.send('POST', '/echo', ['Transfer-Encoding: chunked']).write('zz\r\n');
    expectError(await connection.answer(), 400, 'invalid_argument', /not valid HTTP/);
  });

  it.each(['GET', 'DELETE', 'PUT'])('a body is not parsed for a %s to an unknown route', async (method) => {
    expectError(await connection.send(method, '/nope', [], '{bad').answer(), 404, 'not_found', /\/nope/);
    expect((await connection.send('GET', '/echo').answer()).status).toBe(200);
  });
});

describe('routes', () => {
  it('responds 404 to an unknown path', async () => {
    expectError(await connection.send('GET', '/nope?x=1').answer(), 404, 'not_found', /GET \/nope\.$/);
  });

  it.each([
    ['DELETE', '/echo', 'GET, HEAD, POST'],
    ['PROPFIND', '/echo', 'GET, HEAD, POST'],
    ['PUT', '/keys/a%20b?c', 'GET, HEAD'],
    ['POST', '/health', 'GET, HEAD'],
  ])('responds 405 with Allow to %s %s', async (method, target, allow) => {
    const answer = await connection.send(method, target).answer();
    expectError(
      answer,
      405,
      'unimplemented',
      new RegExp(`^${method} is not possible here, only ${allow}\\.$`),
    );
    expect(answer.headers.allow).toBe(allow);
  });
});

describe('pipelined requests', () => {
  it('pipelined requests get their responses in order', async () => {
    for (let n = 0; n < 50; n++) connection.send('GET', `/echo?n=${n}`);
    for (let n = 0; n < 50; n++) {
      expect((await connection.answer()).body).toBe(`{"query":{"n":"${n}"}}`);
    }
  });

  it('pipelined requests close the connection beyond pipelinedMax', async () => {
    connection.write('GET /echo HTTP/1.1\r\nHost: test\r\n\r\n'.repeat(limits.pipelinedMax + 1));
    await connection.ended();
  });

  it('pipelined requests get a response to a valid request even when garbage follows it', async () => {
    connection.send('GET', '/echo?n=1').write('garbage\r\n\r\n');
    expect((await connection.answer()).body).toBe('{"query":{"n":"1"}}');
    await connection.ended();
  });
});

describe('errorBody', () => {
  it('formats every error response, including protocol errors', async () => {
    const own = await startUnderTest({
      errorBody: ({ status, message }) => ({ detail: message, status }),
      http(app) {
        app.get('/known', () => ({}));
      },
    });
    const to = await own.connect();
    const bodies: unknown[] = [];
    for (const [method, target] of [
      ['GET', '/nope'],
      ['PUT', '/known'],
      ['GET', '/%'],
    ] as const) {
      bodies.push(JSON.parse((await to.send(method, target).answer()).body));
    }
    to.write('garbage\r\n\r\n');
    bodies.push(JSON.parse((await to.answer()).body));
    expect(bodies).toEqual([404, 405, 400, 400].map((status) => ({ detail: expect.any(String), status })));
    await own.stop();
  });

  it('maps an unlisted 4xx status to invalid_argument and a 5xx to internal', () => {
    expect(refusal(418, 'x').code).toBe('invalid_argument');
    expect(refusal(599, 'x').code).toBe('internal');
  });
});
