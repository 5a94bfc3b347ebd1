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

it.each([
  [{}, 500],
  [{ code: 'InvalidApiKey' }, 500],
  [{ expose: false }, 500],
  [{ expose: true }, 403],
  [{ code: 'FST_JWT_AUTHORIZATION_TOKEN_INVALID' }, 403],
])('an error with a statusCode and %o gives %i', async (marks, status) => {
  const refuse = () => Promise.reject(Object.assign(new Error('key 4242'), { statusCode: 403 }, marks));
  const operations = { go: { http: 'GET /go' }, me: { http: 'GET /me', auth: 'required' } };
  const api = defineApi('sdk', operations, { credentials: { header: 'x-key' } });
  const http = (app) => void app.get('/plain', refuse);
  const lines = [];
  const service = await startService(
    implement(api, { authenticate: refuse, handlers: { go: refuse, me() {} }, http }),
    {
      host: nodeHost({ faultsAllowed: false }),
      env: { HOLDFAST_REGISTRY: 'none' },
      log: createLogger({ format: 'text', level: 'error', write: (line) => lines.push(line) }),
    },
  );
  onTestFinished(() => service.drain(100));

  for (const path of ['go', 'me', 'plain']) {
    const response = await fetch(`${service.address}/${path}`, { headers: { 'x-key': 'k' } });
    expect(response.status).toBe(status);
    expect((await response.text()).includes('4242')).toBe(status === 403);
  }
  expect(lines).toEqual(Array(status === 500 ? 3 : 0).fill(expect.stringContaining('expose: true')));
});
