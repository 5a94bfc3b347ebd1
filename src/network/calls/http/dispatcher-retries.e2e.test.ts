import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { Readable, Writable } from 'node:stream';
import * as undici from 'undici';
import { afterEach, describe, expect, it } from 'vitest';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import {
  CallsFixture,
  echoHandler,
  rejectionOf,
  type TestRequestHandler,
  untilCountIsStable,
} from '../testing/stage.ts';

const stage = new CallsFixture(steadyHost({ faultsAllowed: true }));

afterEach(() => stage.clear());

async function bodyOf(request: IncomingMessage): Promise<string> {
  return Buffer.concat(await request.toArray()).toString();
}

describe('dispatcher retries', () => {
  it('retries a GET after a 500 and delivers only the successful response', async () => {
    const bad = await stage.http((_, response) => response.writeHead(500, { 'x-bad': '1' }).end('broken'));
    const good = await stage.http(echoHandler);
    const calls = stage.calls([bad, good], { balance: 'round-robin' });
    const dispatcher = calls.dispatcher();
    for (let index = 0; index < 4; index++) {
      const { statusCode, headers, body } = await undici.request('http://a/', { dispatcher });
      expect([statusCode, headers['x-bad'], await body.text()]).toEqual([200, undefined, '']);
    }
    const results = calls.events.flatMap((event) => (event.type === 'attempt-ended' ? [event.result] : []));
    expect(results).toContain('failed');
  });

  it('delivers the headers and body of the last error response when all fail', async () => {
    const connections = new Set<Socket>();
    let seen = 0;
    const port = await stage.http((request, response) => {
      connections.add(request.socket);
      seen += 1;
      response.writeHead(503, { 'x-number': String(seen) }).end(`busy ${seen}`);
    });
    const dispatcher = stage.calls([port, port]).dispatcher();
    const { statusCode, headers, body } = await undici.request('http://a/', { dispatcher });
    expect([statusCode, headers['x-number'], await body.text()]).toEqual([503, '2', 'busy 2']);
    expect(seen).toBe(2);
    await (await undici.request('http://a/', { dispatcher, method: 'POST' })).body.dump();
    // The connection of the discarded response stays open.
    expect([...connections].map(({ destroyed }) => destroyed)).not.toContain(true);
  });

  it('closes the connection of a discarded error response that never ends', async () => {
    const gone = Promise.withResolvers<void>();
    const endless = await stage.http((request, response) => {
      request.socket.once('close', () => gone.resolve());
      response.writeHead(500);
      response.write('and so on');
    });
    const good = await stage.http(echoHandler);
    const calls = stage.calls([endless, good], { balance: 'round-robin' });
    const dispatcher = calls.dispatcher();
    for (let index = 0; index < 2; index++) {
      const { statusCode, body } = await undici.request('http://a/', { dispatcher });
      expect(statusCode).toBe(200);
      await body.dump();
    }
    await gone.promise;
  });

  it('delivers a large error response completely to undici.stream', async () => {
    const megabytes = Buffer.alloc(4 * 1024 * 1024, 'busy');
    const port = await stage.http((_, response) => response.writeHead(500).end(megabytes));
    const dispatcher = stage.calls([port]).dispatcher('a', { timeoutMs: 15_000 });
    const chunks: Buffer[] = [];
    await undici.stream('http://a/', { dispatcher, method: 'GET' }, () => {
      return new Writable({
        write(chunk, _, done) {
          chunks.push(chunk);
          setImmediate(done);
        },
      });
    });
    expect(megabytes.equals(Buffer.concat(chunks))).toBe(true);
  });

  it('does not buffer the body of an error response during the retry', async () => {
    const chunk = Buffer.alloc(1024 * 1024);
    let written = 0;
    const endless = await stage.http((_, response) => {
      response.writeHead(500);
      const more = (): void => {
        while (written < 64) {
          written += 1;
          if (!response.write(chunk)) break;
        }
        if (written < 64) response.once('drain', more);
      };
      more();
    });
    const second = Promise.withResolvers<void>();
    const answered = Promise.withResolvers<void>();
    const slow = await stage.http(async (_, response) => {
      second.resolve();
      await answered.promise;
      response.end('good');
    });
    const other = await stage.http((_, response) => response.end());
    const calls = stage.calls([endless, slow], { balance: 'round-robin', attemptTimeoutMs: 15_000 });
    const dispatcher = calls.dispatcher('a', { timeoutMs: 15_000 });
    const both = [1, 2].map(async () => (await undici.request('http://a/', { dispatcher })).body.text());
    await second.promise;
    const others = stage.calls([other]);
    const turn = () => others.request('a', { path: '/', timeoutMs: 15_000 });
    expect(await untilCountIsStable(() => written, turn)).toBeLessThan(64);
    expect(written).toBeGreaterThan(0);
    answered.resolve();
    expect(await Promise.all(both)).toEqual(['good', 'good']);
  });

  it('applies the call deadline to the body of a delivered error response', async () => {
    const closed = Promise.withResolvers<void>();
    const port = await stage.http((_, response) => {
      response.once('close', () => closed.resolve());
      response.writeHead(500);
      response.write('and so on');
    });
    const dispatcher = stage.calls([port]).dispatcher('a', { timeoutMs: 200 });
    const { statusCode, body } = await undici.request('http://a/', { dispatcher });
    expect(statusCode).toBe(500);
    const error = await rejectionOf(body.text());
    expect([error.code, error.message]).toEqual([
      'deadline_exceeded',
      'a did not end its response in time.',
    ]);
    await closed.promise;
  });

  it('resends a replayable body in full, with the attempt number in a header', async () => {
    const heard: [string | string[] | undefined, string][] = [];
    const handler: TestRequestHandler = async (request, response) => {
      heard.push([request.headers['x-holdfast-attempt'], await bodyOf(request)]);
      response.writeHead(heard.length < 2 ? 500 : 200).end();
    };
    const calls = stage.calls([await stage.http(handler), await stage.http(handler)]);
    const options = {
      dispatcher: calls.dispatcher(undefined, { idempotent: true }),
      method: 'PUT',
      body: Buffer.from('again'),
    } as const;
    const { statusCode, body } = await undici.request('http://a/', options);
    await body.dump();
    expect(statusCode).toBe(200);
    expect(heard).toEqual([
      [undefined, 'again'],
      ['2', 'again'],
    ]);
  });

  it.each([
    ['a stream', () => Readable.from(['once'])],
    ['an iterable', () => ['once'][Symbol.iterator]()],
    [
      'an async iterable',
      () =>
        (async function* once() {
          yield 'once';
        })(),
    ],
  ])('retries a body that is %s only before it has been read', async (_, make) => {
    let seen = 0;
    const broken = await stage.http(async (request, response) => {
      seen += 1;
      expect(await bodyOf(request)).toBe('once');
      response.writeHead(500).end();
    });
    const options = () => ({ method: 'PUT', body: make() as Readable }) as const;
    const touched = stage.calls([broken, broken]).dispatcher(undefined, { idempotent: true });
    const answer = await undici.request('http://a/', { ...options(), dispatcher: touched });
    await answer.body.dump();
    expect([answer.statusCode, seen]).toEqual([500, 1]);
    // Two of the three instances refuse the connection, so nothing was sent and the body is unread.
    const [dead, dead2, good] = [
      await stage.freePort(),
      await stage.freePort(),
      await stage.http(echoHandler),
    ];
    const calls = stage.calls([dead, dead2, good], { balance: 'round-robin' });
    for (let index = 0; index < 3; index++) {
      const sent = await undici.request('http://a/', { ...options(), dispatcher: calls.dispatcher() });
      expect(await sent.body.text()).toBe('once');
    }
    expect(calls.events.some((event) => event.type === 'attempt-ended' && event.attempt > 1)).toBe(true);
  });

  it('retries a POST only if its route, options or preferences declare it idempotent', async () => {
    let seen = 0;
    const port = await stage.http((request, response) => {
      seen += 1;
      request.resume();
      response.writeHead(500).end();
    });
    const calls = stage.calls([port, port], { idempotent: ['POST /orders/:id'] });
    const attempts = async (
      path: string,
      options = {},
      dispatcher = calls.dispatcher(),
    ): Promise<number> => {
      seen = 0;
      const { body } = await undici.request(`http://a${path}`, { dispatcher, method: 'POST', ...options });
      await body.dump();
      return seen;
    };
    expect(await attempts('/orders/7?x=1')).toBe(2);
    expect(await attempts('/other')).toBe(1);
    expect(await attempts('/other', { idempotent: true })).toBe(2);
    expect(await attempts('/orders/7', { idempotent: false })).toBe(1);
    expect(await attempts('/other', {}, calls.dispatcher('a', { idempotent: true }))).toBe(2);
  });
});
