import { afterEach, describe, expect, it } from 'vitest';
import { type AssertionFailure, assert, HoldfastError } from '../../../foundation/std/index.ts';
import { type CallContext, currentContext } from '../../../network/calls/index.ts';
import type { ServiceDefinition } from '../define.ts';
import {
  currentTestService,
  fetchFromCurrentTestService,
  startCurrentTestService,
  stopCurrentTestService,
} from '../testing/http-fixture.ts';
import type { ServiceUnderTest } from '../testing/service-under-test.ts';

afterEach(stopCurrentTestService);

describe('request bodies', () => {
  const body: ServiceDefinition['http'] = (app) => {
    for (const method of ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'] as const) {
      app.route({
        method,
        url: '/body',
        handler: ({ body }) => ({ body: body === undefined ? 'none' : body }),
      });
    }
  };

  it.each(['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'])(
    'request bodies are parsed as JSON for %s, whatever the Content-Type',
    async (method) => {
      await startCurrentTestService(body);
      const connection = await (currentTestService as ServiceUnderTest).connect();
      const types = [
        [],
        ['text/plain'],
        ['application/json; charset=utf-8'],
        ['multipart/form-data'],
        ['x'],
        [''],
      ];
      for (const type of types) {
        const fields = type.map((value) => `Content-Type: ${value}`);
        const answer = await connection.send(method, '/body', fields, '{"a":["ü"]}').answer();
        expect(answer).toMatchObject({ status: 200, body: '{"body":{"a":["ü"]}}' });
        const empty = await connection.send(method, '/body', fields).answer();
        expect(empty).toMatchObject({ status: 200, body: '{"body":"none"}' });
      }
      const chunked = connection.send(method, '/body', ['Transfer-Encoding: chunked']);
      expect((await chunked.write('2\r\n[1\r\n1\r\n]\r\n0\r\n\r\n').answer()).body).toBe('{"body":[1]}');
      const nothing = connection.send(method, '/body', ['Transfer-Encoding: chunked']);
      expect((await nothing.write('0\r\n\r\n').answer()).body).toBe('{"body":"none"}');
    },
  );

  it('a HEAD request needs no body, and its response has none', async () => {
    await startCurrentTestService(body);
    const connection = await (currentTestService as ServiceUnderTest).connect();
    for (let n = 0; n < 2; n++) {
      const answer = await connection.send('HEAD', '/body').answer({ hasBody: false });
      expect(answer).toMatchObject({ status: 200, headers: { 'content-length': '15' }, body: '' });
    }
  });
});

describe('handler errors', () => {
  it('handler errors return the status, code, message and Retry-After of a HoldfastError', async () => {
    await startCurrentTestService((app) => {
      app.get('/gone', () => {
        throw new HoldfastError('not_found', 'There is no order 7.');
      });
      app.get('/busy', async () => {
        throw new HoldfastError('unavailable', 'Come back.', { retryAfterMs: 1_500 });
      });
    });
    expect(await fetchFromCurrentTestService('/gone')).toMatchObject({
      status: 404,
      body: { error: { code: 'not_found', message: 'There is no order 7.' } },
    });
    const busy = await fetchFromCurrentTestService('/busy');
    expect(busy.status).toBe(503);
    expect(busy.headers.get('retry-after')).toBe('2');
  });

  it('handler errors are logged with their cause but hidden from the client if unexpected', async () => {
    const { logged } = await startCurrentTestService((app) => {
      app.post('/items/:id', async () => {
        await new Promise((resolve) => setTimeout(resolve, 5));
        throw new Error('query failed', { cause: new Error('no such table: items') });
      });
    });
    expect(await fetchFromCurrentTestService('/items/1', { method: 'POST', body: '{}' })).toMatchObject({
      status: 500,
      body: { error: { code: 'internal', message: 'The service failed to respond.' } },
    });
    expect(logged.at(-1)).toMatch(
      /ERROR service=S endpoint=\/items\/:id status=error error="query failed: no such table: items" stack=/,
    );
  });

  it('handler errors return 500, log FATAL and report a bug if an assertion fails', async () => {
    const bug = Promise.withResolvers<AssertionFailure>();
    const { logged } = await startCurrentTestService(
      (app) => {
        app.get('/bug', () => {
          assert(1 + 1 === 3, 'sums are right');
        });
      },
      { onBug: bug.resolve },
    );
    const answer = await fetchFromCurrentTestService('/bug');
    expect(answer.status).toBe(500);
    expect(answer.headers.get('connection')).toBe('close');
    expect(await bug.promise).toMatchObject({ message: 'Broken invariant: sums are right' });
    expect(logged.at(-1)).toMatch(
      /FATAL service=S error="Broken invariant: sums are right" stack="Assertion/,
    );
  });
});

describe('the context of a request', () => {
  it("the request context has the headers' trace and deadline across async boundaries", async () => {
    const seen: (CallContext | undefined)[] = [];
    const { service } = await startCurrentTestService((app, { host }) => {
      app.put('/context', async () => {
        seen.push(currentContext());
        await new Promise((resolve) => setTimeout(resolve, 1));
        seen.push(currentContext());
        return { remainingMs: (currentContext()?.deadlineMs ?? 0) - host.clock.nowMs() };
      });
    });
    const traceId = '4bf92f3577b34da6a3ce929d0e0e4736';
    const headers = { traceparent: `00-${traceId}-00f067aa0ba902b7-01`, 'x-holdfast-timeout-ms': '60000' };
    const { body } = await fetchFromCurrentTestService('/context', { method: 'PUT', headers, body: '{}' });
    expect(seen[0]?.trace.traceId).toBe(traceId);
    expect(seen[1]).toBe(seen[0]);
    expect(body.remainingMs).toBeGreaterThan(40_000);
    expect(body.remainingMs).toBeLessThanOrEqual(60_000);
    expect(service.state).toBe('ready');
    await fetchFromCurrentTestService('/context', { method: 'PUT' });
    expect(seen[2]?.deadlineMs).toBeUndefined();
    expect(seen[2]?.trace.traceId).not.toBe(traceId);
  });
});

describe('internal endpoints', () => {
  const internal: ServiceDefinition['http'] = (app, { requireKey }) => {
    app.put('/internal', { onRequest: requireKey }, ({ body }) => ({ took: body }));
  };

  it('internal endpoints require the cluster key', async () => {
    await startCurrentTestService(internal, { env: { HOLDFAST_REGISTRY: 'none', CLUSTER_KEY: 'k3y' } });
    for (const key of [undefined, '', 'k3', 'k3y2', 'K3Y']) {
      const headers: Record<string, string> = key === undefined ? {} : { 'x-holdfast-key': key };
      for (const path of ['/internal', '/_holdfast/faults']) {
        const method = path === '/internal' ? 'PUT' : 'DELETE';
        const { status, body } = await fetchFromCurrentTestService(path, { method, headers, body: '{bad' });
        expect({ status, code: body.error.code }).toEqual({ status: 401, code: 'unauthenticated' });
      }
    }
    const headers = { 'x-holdfast-key': 'k3y' };
    expect(
      await fetchFromCurrentTestService('/internal', { method: 'PUT', headers, body: '1' }),
    ).toMatchObject({
      body: { took: 1 },
    });
    expect((await fetchFromCurrentTestService('/_holdfast/faults', { headers })).status).toBe(200);
    expect(currentTestService?.logged.join('')).not.toContain('WARN');
  });

  it('internal endpoints are open without a cluster key, which logs a warning', async () => {
    await startCurrentTestService(internal);
    expect((await fetchFromCurrentTestService('/internal', { method: 'PUT' })).status).toBe(200);
    expect(currentTestService?.logged.join('')).toMatch(
      /WARN service=S error="CLUSTER_KEY is not set: any process on this/,
    );
  });

  const exposed = { HOLDFAST_REGISTRY: 'none', HOST: '0.0.0.0' };

  it('closes the internal endpoints beyond loopback without a cluster key, also to loopback', async () => {
    await startCurrentTestService(internal, { env: exposed });

    const refused = await fetchFromCurrentTestService('/internal', { method: 'PUT' });
    expect([refused.status, refused.body.error.message]).toEqual([
      401,
      expect.stringContaining('CLUSTER_KEY'),
    ]);
    expect((await fetchFromCurrentTestService('/metrics')).status).toBe(401);
    expect((await fetchFromCurrentTestService('/ready')).status).toBe(200);
    expect(currentTestService?.logged.join('')).toContain('the internal endpoints are closed');
  });

  it("leaves the internal endpoints of a lab's container open without a cluster key", async () => {
    await startCurrentTestService(internal, { env: { ...exposed, HOLDFAST_LAB: 'container' } });
    expect((await fetchFromCurrentTestService('/internal', { method: 'PUT' })).status).toBe(200);
  });
});

describe('health', () => {
  it('reports ok on /health and ready on /ready', async () => {
    await startCurrentTestService(undefined);
    expect(await fetchFromCurrentTestService('/health')).toMatchObject({
      status: 200,
      body: { status: 'ok' },
    });
    expect(await fetchFromCurrentTestService('/ready')).toMatchObject({
      status: 200,
      body: { status: 'ready' },
    });
  });
});
