import { once } from 'node:events';
import { Readable } from 'node:stream';
import * as undici from 'undici';
import { afterEach, describe, expect, it } from 'vitest';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { CallsFixture, echoHandler, rejectionOf } from '../testing/stage.ts';

const stage = new CallsFixture(steadyHost({ faultsAllowed: true }));

afterEach(() => stage.clear());

describe('dispatcher errors', () => {
  it.each([
    ['an address with a port', 'http://a:8080', '/', {}, 'invalid_argument', 'Write the address as'],
    ['another protocol', 'https://a', '/', {}, 'invalid_argument', 'Write the address as'],
    ['no slash', 'http://a', 'x', {}, 'invalid_argument', 'must start with a slash'],
    ['two queries', 'http://a', '/?x', { query: { y: 1 } }, 'invalid_argument', 'not into both'],
    ['odd headers', 'http://a', '/', { headers: ['x'] }, 'invalid_argument', 'Headers are'],
    ['a bad header', 'http://a', '/', { headers: { 'a\nb': 'x' } }, 'invalid_argument', 'invalid header'],
    ['an odd header', 'http://a', '/', { headers: { a: Symbol('b') } }, 'invalid_argument', 'Symbol'],
    ['a bad body', 'http://a', '/', { body: 7 }, 'invalid_argument', 'body must be'],
    [
      'a bad length',
      'http://a',
      '/',
      { method: 'PUT', body: 'x', headers: { 'content-length': '9' } },
      'invalid_argument',
      'content-length',
    ],
    ['an upgrade', 'http://a', '/', { upgrade: 'websocket' }, 'unimplemented', 'upgrades'],
    ['an unknown service', 'http://b', '/', {}, 'unavailable', 'No address is configured for b'],
  ])(
    'rejects %s without counting it against the instance',
    async (_, origin, path, options, code, text) => {
      const calls = stage.calls([await stage.http(echoHandler)]);
      const given = { origin, path, method: 'GET', ...options } as undici.Dispatcher.RequestOptions;
      const error = await rejectionOf(calls.dispatcher().request(given));
      expect([error.code, error.mayHaveExecuted]).toEqual([code, false]);
      expect(error.message).toContain(text);
      expect(calls.explain('a')[0]?.instances[0]?.use ?? 'preferred').toBe('preferred');
    },
  );

  it('CONNECT and WebSocket are refused', async () => {
    const dispatcher = stage.calls([1]).dispatcher();
    const connect = await rejectionOf(dispatcher.connect({ origin: 'http://a', path: '/' }));
    expect(connect.code).toBe('unimplemented');
    const upgrade = await rejectionOf(dispatcher.upgrade({ path: '/', protocol: 'websocket' }));
    expect(upgrade.message).toBe(
      'CONNECT and upgrades, WebSocket among them, cannot be made through calls.dispatcher().',
    );
  });

  it('rejects a pre-undici-8 handler, but accepts it through Dispatcher1Wrapper', async () => {
    const dispatcher = stage.calls([await stage.http(echoHandler)]).dispatcher();
    const options = { origin: 'http://a', path: '/old', method: 'GET' } as const;
    const paths: string[] = [];
    const ended = Promise.withResolvers<void>();
    const handler = {
      onConnect: () => {},
      onHeaders: (_: number, headers: Buffer[]) => paths.push(...headers.map(String)),
      onData: () => true,
      onComplete: () => ended.resolve(),
      onError: (error: Error) => ended.reject(error),
    } as undici.Dispatcher.DispatchHandler;
    expect(() => dispatcher.dispatch(options, handler)).toThrow(HoldfastError);
    new undici.Dispatcher1Wrapper(dispatcher).dispatch(options, handler);
    await ended.promise;
    expect(paths).toContain('/old');
  });

  it('cancels the call without blaming the instance when the request body throws', async () => {
    const calls = stage.calls([await stage.http(echoHandler)]);
    const failing = [
      new Readable({
        read() {
          this.destroy(new Error('disk'));
        },
      }),
      (async function* () {
        yield 'half';
        throw new Error('disk');
      })() as unknown as Readable,
    ];
    for (const body of failing) {
      const options = { dispatcher: calls.dispatcher(), method: 'PUT', body } as const;
      const error = await undici.request('http://a/', options).then(
        ({ body }) => rejectionOf(body.text()),
        (reason: unknown) => reason,
      );
      expect(error).toMatchObject({
        code: 'cancelled',
        message: 'The body of the request could not be read.',
      });
      expect((error as Error).cause).toMatchObject({ message: 'disk' });
    }
    expect(calls.explain('a')[0]?.instances[0]).toMatchObject({ inFlight: 0, bad: 0, use: 'preferred' });
  });
});

describe('dispatcher timeouts', () => {
  const silent = (): Promise<number> => stage.http(() => {});

  it('times out after one second by default', async () => {
    const dispatcher = stage.calls([await silent()]).dispatcher();
    const startedAtMs = performance.now();
    const error = await rejectionOf(undici.request('http://a/', { dispatcher }));
    expect(error.code).toBe('deadline_exceeded');
    expect(performance.now() - startedAtMs).toBeGreaterThanOrEqual(999);
  });

  it('aborts an attempt after headersTimeout and tries another instance', async () => {
    const calls = stage.calls([await silent(), await stage.http(echoHandler)], { balance: 'round-robin' });
    const options = { dispatcher: calls.dispatcher('a', { timeoutMs: 15_000 }), headersTimeout: 400 };
    for (let index = 0; index < 2; index++) {
      const { statusCode, body } = await undici.request('http://a/', options);
      expect(statusCode).toBe(200);
      await body.dump();
    }
    const error = await rejectionOf(
      undici.request('http://a/', {
        ...options,
        dispatcher: stage.calls([await silent()]).dispatcher(),
      }),
    );
    expect(error.code).toBe('deadline_exceeded');
  });

  it('extends the call deadline when headersTimeout exceeds one second', async () => {
    const port = await stage.http((_, response) => {
      stage.host.clock.setTimer(1_200, () => response.end('late'));
    });
    const options = { dispatcher: stage.calls([port]).dispatcher(), headersTimeout: 15_000 };
    const { body } = await undici.request('http://a/', options);
    expect(await body.text()).toBe('late');
  });

  it('applies bodyTimeout to the gaps in a response, not to its total duration', async () => {
    const port = await stage.http((request, response) => {
      let left = 6;
      const more = (): void => {
        response.write('tick');
        left -= 1;
        if (left > 0) stage.host.clock.setTimer(250, more);
        else if (request.url === '/ends') response.end();
      };
      more();
    });
    const options = { dispatcher: stage.calls([port]).dispatcher(), bodyTimeout: 900 };
    const { body } = await undici.request('http://a/ends', options);
    expect(await body.text()).toBe('tick'.repeat(6));
    const silent = await undici.request('http://a/never-ends', options);
    const error = await rejectionOf(silent.body.text());
    expect([error.code, error.message]).toEqual([
      'deadline_exceeded',
      `a-1 at 127.0.0.1:${port} began its response and then fell silent.`,
    ]);
  });
});

describe('dispatcher cancellation', () => {
  it('honours an abort before sending, before the headers and during the body', async () => {
    const arrivals: PromiseWithResolvers<void>[] = [];
    const closures: Promise<unknown>[] = [];
    const port = await stage.http((request, response) => {
      closures.push(once(response, 'close'));
      if (request.url === '/body') response.write('first');
      arrivals.at(-1)?.resolve();
    });
    const calls = stage.calls([port]);
    const dispatcher = calls.dispatcher('a', { timeoutMs: 15_000 });
    const before = undici.request('http://a/', { dispatcher, signal: AbortSignal.abort(new Error('no')) });
    await expect(before).rejects.toThrow('no');
    expect(calls.explain('a')).toEqual([]);
    for (const call of [
      (signal: AbortSignal) => undici.request('http://a/head', { dispatcher, signal }),
      (signal: AbortSignal) => undici.fetch('http://a/head', { dispatcher, signal }),
      async (signal: AbortSignal) =>
        (await undici.request('http://a/body', { dispatcher, signal })).body.text(),
      async (signal: AbortSignal) => (await undici.fetch('http://a/body', { dispatcher, signal })).text(),
    ]) {
      arrivals.push(Promise.withResolvers());
      const controller = new AbortController();
      const promise = call(controller.signal);
      await arrivals.at(-1)?.promise;
      controller.abort(new Error('enough'));
      await expect(promise).rejects.toThrow('enough');
    }
    await Promise.all(closures);
    expect(closures.length).toBe(4);
    expect(calls.explain('a')[0]?.instances[0]).toMatchObject({ inFlight: 0, bad: 0 });
  });

  it('closes the connection when the reader destroys the response body', async () => {
    const closed = Promise.withResolvers<void>();
    const port = await stage.http((_, response) => {
      response.once('close', () => closed.resolve());
      response.write('first');
    });
    const calls = stage.calls([port]);
    const { body } = await undici.request('http://a/', {
      dispatcher: calls.dispatcher('a', { timeoutMs: 15_000 }),
    });
    body.on('error', () => {});
    body.destroy();
    await closed.promise;
    expect(calls.explain('a')[0]?.instances[0]).toMatchObject({ inFlight: 0, bad: 0 });
  });
});
