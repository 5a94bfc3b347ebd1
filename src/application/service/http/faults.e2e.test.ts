import { afterEach, describe, expect, it } from 'vitest';
import { currentContext } from '../../../network/calls/index.ts';
import {
  fetchFromCurrentTestService,
  startCurrentTestService,
  stopCurrentTestService,
} from '../testing/http-fixture.ts';

afterEach(stopCurrentTestService);

describe('faults', () => {
  const faults = '/_holdfast/faults';

  it('faults are injected, listed and healed', async () => {
    await startCurrentTestService(undefined);
    const fault = { kind: 'call', service: 'echo-a', delayMs: 300 };
    const first = await fetchFromCurrentTestService(faults, {
      method: 'POST',
      body: JSON.stringify(fault),
    });
    expect(first).toMatchObject({ status: 201, body: { id: 1 } });
    await fetchFromCurrentTestService(faults, { method: 'POST', body: '{"kind":"clock","offsetMs":-5}' });
    expect((await fetchFromCurrentTestService(faults)).body.faults).toEqual([
      { id: 1, fault },
      { id: 2, fault: { kind: 'clock', offsetMs: -5 } },
    ]);
    expect((await fetchFromCurrentTestService(`${faults}?id=1`, { method: 'DELETE' })).status).toBe(200);
    expect((await fetchFromCurrentTestService(`${faults}?id=1`, { method: 'DELETE' })).status).toBe(404);
    expect((await fetchFromCurrentTestService(`${faults}?id=x`, { method: 'DELETE' })).status).toBe(400);
    expect((await fetchFromCurrentTestService(faults, { method: 'DELETE' })).status).toBe(200);
    expect((await fetchFromCurrentTestService(faults)).body.faults).toEqual([]);
  });

  it.each([
    undefined,
    '[]',
    '{"kind":"fire"}',
    '{"kind":"call","service":""}',
    '{"kind":"disk","delayMs":-1}',
    '{"kind":"pause","for":3}',
  ])('faults are rejected with 400 if the specification is invalid: %s', async (body) => {
    await startCurrentTestService(undefined);
    const answer = await fetchFromCurrentTestService(faults, {
      method: 'POST',
      ...(body === undefined ? {} : { body }),
    });
    expect(answer).toMatchObject({ status: 400, body: { error: { code: 'invalid_argument' } } });
  });

  it('faults are refused in production', async () => {
    await startCurrentTestService(undefined, {
      env: { HOLDFAST_REGISTRY: 'none', HOLDFAST_FAULTS: 'off' },
    });
    expect(
      await fetchFromCurrentTestService(faults, { method: 'POST', body: '{"kind":"pause"}' }),
    ).toMatchObject({
      status: 400,
      body: { error: { code: 'failed_precondition' } },
    });
  });

  it('a pause fault holds back requests until it is healed, except /health', async () => {
    await startCurrentTestService((app) => {
      app.get('/echo', () => ({ echo: 'late' }));
    });
    await fetchFromCurrentTestService(faults, { method: 'POST', body: '{"kind":"pause"}' });
    let isAnswered = false;
    const held = fetchFromCurrentTestService('/echo').then((answer) => {
      isAnswered = true;
      return answer;
    });
    expect((await fetchFromCurrentTestService('/health')).status).toBe(200);
    expect(isAnswered).toBe(false);
    await fetchFromCurrentTestService(faults, { method: 'DELETE' });
    expect((await held).body).toEqual({ echo: 'late' });
  });
});

describe('pause faults', () => {
  const faults = '/_holdfast/faults';
  const pause = () => fetchFromCurrentTestService(faults, { method: 'POST', body: '{"kind":"pause"}' });
  const heal = () => fetchFromCurrentTestService(faults, { method: 'DELETE' });

  it('pause faults drop a held request and free its slot when its caller disconnects', async () => {
    const ran: string[] = [];
    const { connect } = await startCurrentTestService(
      (app) => {
        app.get('/run/:name', ({ params }) => {
          ran.push((params as { name: string }).name);
          return {};
        });
      },
      { limits: { requestsInFlightMax: 1 } },
    );
    const probe = async () => {
      const answer = fetchFromCurrentTestService('/run/probe', { signal: AbortSignal.timeout(100) });
      return answer.then(
        ({ status }) => status,
        () => 'held',
      );
    };
    const connection = await connect();
    await connection.send('GET', '/health').answer();
    await pause();
    connection.send('GET', '/run/gone');
    // This round trip ensures that the request is admitted before the polling requests below can take its
    // concurrency slot.
    await fetchFromCurrentTestService('/health');
    await expect.poll(probe).toBe(503);
    connection.close();
    await expect.poll(probe).toBe('held');
    await heal();
    await expect.poll(async () => (await fetchFromCurrentTestService('/run/next')).status).toBe(200);
    expect(ran).not.toContain('gone');
  });

  it('pause faults count the held time against the deadline of a request', async () => {
    const { connect } = await startCurrentTestService((app, { host }) => {
      app.get('/left', () => ({ leftMs: (currentContext()?.deadlineMs ?? 0) - host.clock.nowMs() }));
    });
    const connection = await connect();
    await connection.send('GET', '/health').answer();
    await pause();
    connection.send('GET', '/left', ['x-holdfast-timeout-ms: 60000']);
    // This round trip ensures that the request has arrived.
    await fetchFromCurrentTestService('/health');
    const startedAtMs = performance.now();
    await expect.poll(() => performance.now() - startedAtMs).toBeGreaterThan(100);
    await heal();
    expect(JSON.parse((await connection.answer()).body).leftMs).toBeLessThan(59_950);
  });
});
