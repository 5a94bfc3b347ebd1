import { createClient } from '@connectrpc/connect';
import { describe, expect, it, onTestFinished } from 'vitest';
import { after } from '../../../foundation/host/index.ts';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import { createCalls, fixedDiscovery, instanceAt, timeoutHeader } from '../../../network/calls/index.ts';
import { grpcService } from '../../../network/grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../../network/grpc/testing/index.ts';
import { startUnderTest } from '../testing/service-under-test.ts';

const desc = stringGrpcServiceDescriptor('test.Work', [{ name: 'Do' }]);
const deadlineMs = 400;

/** Sends a request with a deadline to a handler that makes a call, and returns that call's result. */
async function outcome(
  protocol: string,
  options: { respondsFirst: boolean; waitMs: number; path?: string },
) {
  const host = steadyHost();
  const done = Promise.withResolvers<string>();
  const handle = async () => {
    const work = after(host.clock, options.waitMs)
      .then(() => calls.request('self', { path: options.path ?? '/left', timeoutMs: 5_000 }))
      .then((answer) => answer.text(), String)
      .then(done.resolve);
    if (!options.respondsFirst) await work;
    return {};
  };
  const subject = await startUnderTest(
    {
      grpc: () => [grpcService(desc, { do: handle } as never)],
      http(app) {
        app.post('/work', handle);
        app.get('/left', ({ headers }) => `${Math.round(Number(headers[timeoutHeader]) / 1_000)} s left`);
        app.get('/slow', () => done.promise);
      },
    },
    { host },
  );
  const discovery = fixedDiscovery({ self: [instanceAt('self', subject.service.address)] });
  const calls = createCalls({ host, discovery });
  onTestFinished(() => calls.close().then(() => subject.stop()));
  await calls.grpcConnections();
  const client = createClient(desc, calls.transport('self')) as never as {
    do(...args: object[]): Promise<object>;
  };
  const sent =
    protocol === 'gRPC'
      ? client.do({}, { timeoutMs: deadlineMs })
      : calls.request('self', { method: 'POST', path: '/work', timeoutMs: deadlineMs });
  await sent.catch(() => {});
  return done.promise;
}

describe.each(['HTTP', 'gRPC'])('a deadline inherited over %s', (protocol) => {
  it.each([50, deadlineMs + 100])(
    'an inherited deadline does not limit a call made %i ms after the response',
    async (waitMs) => {
      expect(await outcome(protocol, { respondsFirst: true, waitMs })).toBe('5 s left');
    },
  );

  it('an inherited deadline is named as the cause when it expired before the call', async () => {
    expect(await outcome(protocol, { respondsFirst: false, waitMs: deadlineMs + 100 })).toMatch(
      /self was not called: the deadline inherited from the incoming request expired \d+ ms earlier/,
    );
  });

  it('an inherited deadline is named as the cause when it expires during the call', async () => {
    expect(await outcome(protocol, { respondsFirst: false, waitMs: 0, path: '/slow' })).toMatch(
      /the deadline inherited from the incoming request expired/,
    );
  });
});
