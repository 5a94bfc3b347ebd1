import { setTimeout } from 'node:timers/promises';
import { request } from 'undici';
import { afterEach, describe, expect, it } from 'vitest';
import type { ServiceDefinition } from '../define.ts';
import type { StartOptions } from '../lifecycle/running.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

const started: ServiceUnderTest[] = [];

afterEach(async () => {
  await Promise.all(started.splice(0).map((each) => each.stop()));
});

async function start(definition: Omit<ServiceDefinition, 'name'>, options: Partial<StartOptions> = {}) {
  const subject = await startUnderTest(definition, options);
  started.push(subject);
  return subject;
}

/** Returns the value of the series with this name and these labels. */
async function read(
  subject: ServiceUnderTest,
  name: string,
  ...labels: string[]
): Promise<number | undefined> {
  const text = await (await fetch(subject.url('/metrics'))).text();
  const line = text
    .split('\n')
    .find((each) => each.startsWith(name) && labels.every((label) => each.includes(label)));
  return line === undefined ? undefined : Number(line.split(' ').at(-1));
}

const served = 'http_server_request_duration_seconds_count';

describe('GET /metrics', () => {
  it('counts requests by route template and status, without raw paths', async () => {
    const subject = await start({
      http(app, { requireKey }) {
        app.get('/orders/:id', ({ params }) => params);
        app.get('/internal', { onRequest: requireKey }, () => ({}));
        app.get('/broken', () => {
          throw new Error('broken');
        });
      },
    });
    for (const path of ['/orders/1', '/orders/2?secret=x', '/broken', '/nowhere', '/%zz', '/health']) {
      await (await fetch(subject.url(path))).text();
    }
    expect(await read(subject, served, 'http_route="/orders/:id"', 'code="200"')).toBe(2);
    expect(await read(subject, served, 'http_route="/broken"', 'code="500"', 'error_type="500"')).toBe(1);
    expect(await read(subject, served, 'method="GET",http_response_status_code="404"')).toBe(1);
    expect(await read(subject, served, 'method="GET",http_response_status_code="400"')).toBe(1);
    const text = await (await fetch(subject.url('/metrics'))).text();
    expect(text).not.toMatch(/secret|health|nowhere|orders\/1/);
    expect(text).toMatch(/^target_info\{service_name="subject",service_instance_id="subject-\d+"\} 1$/m);
  });

  it('ends the request duration when the response is sent, even if the handler continues', async () => {
    const busyMs = 300;
    const subject = await start({
      http(app) {
        app.get('/busy', (_request, reply) => {
          reply.send('done');
          const endMs = performance.now() + busyMs;
          while (performance.now() < endMs);
        });
      },
    });
    await (await fetch(subject.url('/busy'))).text();
    const tookS = await read(subject, 'http_server_request_duration_seconds_sum', '/busy');
    expect(tookS).toBeGreaterThan(0);
    expect(tookS).toBeLessThan(busyMs / 1e3);
  });

  it('measures an event stream only until it begins, on both client and server', async () => {
    const lastsMs = 50;
    const begun = Promise.withResolvers<void>();
    const over = Promise.withResolvers<void>();
    const upstream = await start({
      http(app) {
        app.get('/events', async (_request, reply) => {
          reply.hijack();
          reply.raw.writeHead(200, { 'content-type': 'text/event-stream' });
          reply.raw.write('data: 1\n\n');
          await over.promise;
          reply.raw.end();
        });
      },
    });
    const caller = await start({
      upstreams: ['a'],
      addresses: () => ({ a: upstream.service.address }),
      http(app, { calls }) {
        app.get('/all', async () => {
          const { body } = await request('http://a/events', { dispatcher: calls.dispatcher() });
          begun.resolve();
          return body.text();
        });
      },
    });
    const all = fetch(caller.url('/all'));
    await begun.promise;
    await setTimeout(lastsMs);
    over.resolve();
    await (await all).text();
    const allS = (await read(caller, 'http_server_request_duration_seconds_sum', '/all')) ?? 0;
    const beganS = allS - (lastsMs - 1) / 1e3;
    expect(await read(upstream, 'http_server_request_duration_seconds_sum', '/events')).toBeLessThan(
      beganS,
    );
    expect(await read(caller, 'http_client_request_duration_seconds_sum', '"a"')).toBeLessThan(beganS);
  });

  it('counts requests that a hook rejects by route, and itself requires the cluster key', async () => {
    const CLUSTER_KEY = 'a-key-of-the-cluster';
    const subject = await start(
      { http: (app, { requireKey }) => void app.get('/internal', { onRequest: requireKey }, () => ({})) },
      { env: { CLUSTER_KEY } },
    );
    expect((await fetch(subject.url('/internal'))).status).toBe(401);
    expect((await fetch(subject.url('/metrics'))).status).toBe(401);
    expect(
      (await fetch(subject.url('/metrics'), { headers: { authorization: 'Bearer wrong' } })).status,
    ).toBe(401);
    const headers = { authorization: `Bearer ${CLUSTER_KEY}` };
    const answer = await fetch(subject.url('/metrics'), { headers });
    expect(answer.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
    expect(await answer.text()).toContain('http_route="/internal",http_response_status_code="401"');
  });

  it('counts a call that found no instance as a failed request to that service', async () => {
    const caller = await start({
      http: (app, { calls }) => void app.get('/x', () => calls.request('nobody', { path: '/' })),
    });
    expect((await fetch(caller.url('/x'))).status).toBe(503);
    const name = 'http_client_request_duration_seconds_count';
    expect(await read(caller, name, '"nobody"', 'error_type="unavailable"')).toBe(1);
  });

  it('counts outgoing calls and attempts, and reports the state of instances', async () => {
    const upstream = await start({ http: (app) => void app.get('/x', () => ({})) });
    const caller = await start({
      upstreams: ['good', 'gone'],
      addresses: () => ({ good: upstream.service.address, gone: 'http://127.0.0.1:1' }),
      http(app, { calls }) {
        app.get('/good', async () => (await calls.request('good', { path: '/x' })).json());
        app.get('/gone', async () => (await calls.request('gone', { path: '/x' })).json());
      },
    });
    expect((await fetch(caller.url('/good'))).status).toBe(200);
    expect((await fetch(caller.url('/gone'))).status).toBe(503);
    const attempts = 'http_client_request_duration_seconds_count';
    expect(await read(caller, attempts, 'server_address="good"', 'status_code="200"')).toBe(1);
    expect(await read(caller, 'holdfast_call_attempts_total', '"gone"', 'result="error"')).toBeGreaterThan(
      0,
    );
    const calls = 'holdfast_call_duration_seconds_count';
    expect(await read(caller, calls, 'upstream="gone"', 'error_type="unavailable"')).toBe(1);
    expect(await read(caller, 'holdfast_instance_in_flight', '"good"')).toBe(0);
    expect(await read(caller, 'holdfast_call_retries_left', '"good"')).toBeGreaterThan(0);
    expect(await read(caller, 'http_server_active_requests')).toBe(1);
  });

  it('excludes requests to platform endpoints on both client and server', async () => {
    const upstream = await start({
      http(app) {
        app.get('/_holdfast/changes', () => ({}));
        app.get('/x', () => ({}));
      },
    });
    const caller = await start({
      upstreams: ['a'],
      addresses: () => ({ a: upstream.service.address }),
      http(app, { calls }) {
        app.get('/ask', async () => {
          for (const path of ['/_holdfast/changes?after=1', '/health', '/x'])
            await calls.request('a', { path });
          return {};
        });
      },
    });
    expect((await fetch(caller.url('/ask'))).status).toBe(200);
    expect(await read(upstream, served, '"GET"')).toBe(1);
    expect(await read(caller, 'http_client_request_duration_seconds_count', '"a"')).toBe(1);
    expect(await read(caller, 'holdfast_call_duration_seconds_count', '"a"')).toBe(1);
  });

  it('reports memory, CPU time and event-loop delay', async () => {
    const subject = await start({});
    expect(await read(subject, 'process_memory_usage_bytes')).toBeGreaterThan(1e6);
    expect(await read(subject, 'process_cpu_time_seconds_total', 'user')).toBeGreaterThan(0);
    expect(await read(subject, 'nodejs_eventloop_delay_max_seconds')).toBeLessThan(10);
  });

  it('responds 404 when OTEL_SDK_DISABLED is set', async () => {
    const subject = await start({}, { env: { OTEL_SDK_DISABLED: 'true' } });
    expect((await fetch(subject.url('/metrics'))).status).toBe(404);
  });

  it('warns about an invalid OTEL variable and still starts', async () => {
    const subject = await start({}, { env: { OTEL_RESOURCE_ATTRIBUTES: 'team' } });
    expect(subject.logged.join('')).toContain('OTEL_RESOURCE_ATTRIBUTES is left out');
  });
});
