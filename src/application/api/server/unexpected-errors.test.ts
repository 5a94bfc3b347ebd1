import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { startService } from '../../service/index.ts';
import { OtlpSink } from '../../service/testing/index.ts';
import { defineApi, implement } from '../index.ts';
import { startServices } from '../testing/index.ts';

it('puts the stack and causes of an unexpected error in the log and the span, not the response', async () => {
  const sink = await OtlpSink.start();
  onTestFinished(() => sink.stop());
  const lines: string[] = [];
  const go = () => Promise.reject(new Error('outer', { cause: { code: 402, message: 'card expired' } }));
  const service = await startService(
    implement(defineApi('bug', { go: { http: 'GET /go' } }), { handlers: { go } }),
    {
      host: nodeHost({ faultsAllowed: false }),
      env: { HOLDFAST_REGISTRY: 'none', OTEL_EXPORTER_OTLP_ENDPOINT: sink.url },
      log: createLogger({ format: 'text', level: 'error', write: (line) => lines.push(line) }),
      limits: { telemetryFlushMs: 10_000 },
    },
  );
  const body = await (await fetch(`${service.address}/go`)).json();
  await service.drain();
  expect(body).toEqual({ error: { code: 'internal', message: 'The service failed to respond.' } });
  const stack = expect.stringMatching(
    /Error: outer.*unexpected-errors\.test\.ts\S*:\d+.*Caused by: card expired/s,
  );
  expect(lines).toEqual([stack]);
  expect(sink.spans.find(({ name }) => name === 'GET /go')?.attributes).toMatchObject({
    'exception.message': 'outer: card expired (402)',
    'exception.stacktrace': stack,
  });
});

it('uses the default format where errorBody throws, also for a request that is not HTTP', async () => {
  const api = defineApi('strict', { go: { http: 'GET /go' } });
  const errorBody = ({ fields }) => ({ errors: fields.map(({ message }) => message) });
  const go = () => Promise.reject(new HoldfastError('not_found', 'It is gone.'));
  await using app = await startServices([implement(api, { errorBody, handlers: { go } })], {
    env: { LOG_LEVEL: 'silent' },
  });
  const { hostname, port } = new URL(app.address('strict'));
  expect(await text(connect(Number(port), hostname).end('GET /\0 HTTP/1.1\r\n\r\n'))).toMatch(
    / 400 .*"code"/s,
  );
  const response = await fetch(`${app.address('strict')}/go`);
  expect(response.status).toBe(404);
  expect(await response.json()).toEqual({ error: { code: 'not_found', message: 'It is gone.' } });
});

class PostmarkError extends Error {}
class InvalidAPIKeyError extends PostmarkError {}

it.each([
  [{ constructor: InvalidAPIKeyError }, 500],
  [{ headers: { 'request-id': 'r1' } }, 500],
  [{ headers: new Headers({ date: 'today' }) }, 500],
  [{ response: new Response() }, 500],
  [{ meta: { headers: {} } }, 500],
  [{ requestId: 'r1', retryable: false }, 500],
  [{}, 403],
  [{ headers: { 'retry-after': '1' }, requestId: 'r1', response: { message: 'No.' } }, 403],
])('an error with a statusCode and %o gives %i in a contract', async (marks, status) => {
  const refuse = () => Promise.reject(Object.assign(new Error('key 4242'), { statusCode: 403 }, marks));
  const operations = { go: { http: 'GET /go' }, me: { http: 'GET /me', auth: 'required' } };
  const api = defineApi('sdk', operations, { credentials: { header: 'x-key' } });
  const http = (app) => void app.get('/plain', refuse);
  const service = implement(api, { authenticate: refuse, handlers: { go: refuse, me() {} }, http });
  await using app = await startServices([service], { env: { LOG_LEVEL: 'silent' } });

  for (const [path, expected] of Object.entries({ go: status, me: status, plain: 403 })) {
    const response = await fetch(`${app.address('sdk')}/${path}`, { headers: { 'x-key': 'k' } });
    expect(response.status).toBe(expected);
    expect((await response.text()).includes('4242')).toBe(expected === 403);
  }
});
