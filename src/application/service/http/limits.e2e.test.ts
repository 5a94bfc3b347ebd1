import { afterEach, describe, expect, it } from 'vitest';
import {
  currentTestService,
  fetchFromCurrentTestService,
  startCurrentTestService,
  stopCurrentTestService,
} from '../testing/http-fixture.ts';

afterEach(stopCurrentTestService);

describe('limits', () => {
  it('start-up has no plugin timeout, so that opening a journal can take long', async () => {
    let pluginTimeoutMs: number | undefined;
    await startCurrentTestService((app) => {
      pluginTimeoutMs = app.initialConfig.pluginTimeout;
    });
    expect(pluginTimeoutMs).toBe(0);
  });

  it('a handler counts as in flight until it ends, even after its caller disconnects', async () => {
    const ends: (() => void)[] = [];
    const { connect } = await startCurrentTestService(
      (app) => {
        const end = (): Promise<void> => new Promise((resolve) => ends.push(resolve));
        app.get('/answers', async () => {
          await end();
          return {};
        });
        app.get('/answers-nothing', async () => await end());
        app.get('/calls-back', (_, reply) => void end().then(() => reply.send({})));
        app.get('/throws', async () => {
          await end();
          throw new Error('too late');
        });
        app.get('/quick', () => ({}));
      },
      { limits: { requestsInFlightMax: 1 } },
    );
    for (const path of ['/answers', '/answers-nothing', '/calls-back', '/throws']) {
      const connection = (await connect()).send('GET', path);
      await expect.poll(() => ends.length).toBe(1);
      connection.close();
      await connection.ended();
      for (let n = 0; n < 3; n++)
        expect([path, (await fetchFromCurrentTestService('/quick')).status]).toEqual([path, 503]);
      ends.pop()?.();
      await expect.poll(async () => (await fetchFromCurrentTestService('/quick')).status).toBe(200);
    }
    expect(currentTestService?.logged.filter((line) => line.includes('ERROR'))).toEqual([
      expect.stringContaining('error="too late" stack='),
    ]);
  });

  it('an abandoned handler stops counting as in flight after abandonedKeptMs', async () => {
    const reached = Promise.withResolvers<void>();
    const { connect } = await startCurrentTestService(
      (app) => {
        app.get('/never', () => {
          reached.resolve();
          return new Promise(() => {});
        });
        app.get('/quick', () => ({}));
      },
      { limits: { requestsInFlightMax: 1, abandonedKeptMs: 100 } },
    );
    const connection = (await connect()).send('GET', '/never');
    await reached.promise;
    connection.close();
    await expect.poll(async () => (await fetchFromCurrentTestService('/quick')).status).toBe(200);
  });

  it('requests to platform endpoints do not count as in flight', async () => {
    const { connect } = await startCurrentTestService((app) => void app.get('/quick', () => ({})), {
      limits: { requestsInFlightMax: 1 },
    });
    const connection = await connect();
    connection.write('POST /_holdfast/faults HTTP/1.1\r\nHost: test\r\nContent-Length: 16\r\n\r\n{"kind":');
    await fetchFromCurrentTestService('/health');
    expect((await fetchFromCurrentTestService('/quick')).status).toBe(200);
    connection.write('"none" }');
    expect((await connection.answer()).status).toBe(400);
  });

  it('requests beyond the in-flight limit get 503 with Retry-After, except health checks', async () => {
    const release = Promise.withResolvers<void>();
    let admitted = 0;
    const { logged } = await startCurrentTestService(
      (app) => {
        app.get('/slow', async () => {
          admitted += 1;
          await release.promise;
          return { done: true };
        });
      },
      { limits: { requestsInFlightMax: 2 } },
    );
    const under = [fetchFromCurrentTestService('/slow'), fetchFromCurrentTestService('/slow')];
    await expect.poll(() => admitted).toBe(2);
    const refused = await fetchFromCurrentTestService('/slow');
    expect(refused.status).toBe(503);
    expect(refused.body.error.code).toBe('unavailable');
    expect(refused.headers.get('retry-after')).toBe('1');
    expect((await fetchFromCurrentTestService('/health')).status).toBe(200);
    expect((await fetchFromCurrentTestService('/ready')).status).toBe(200);
    release.resolve();
    expect((await Promise.all(under)).map(({ status }) => status)).toEqual([200, 200]);
    expect((await fetchFromCurrentTestService('/slow')).status).toBe(200);
    expect(logged.join('')).not.toContain('ERROR');
  });

  it('a connection beyond connectionsMax is closed', async () => {
    const { connect } = await startCurrentTestService(undefined, { limits: { connectionsMax: 2 } });
    const first = await connect();
    const second = await connect();
    await first.send('GET', '/health').answer();
    await second.send('GET', '/health').answer();
    const third = await connect();
    await third.ended();
    expect((await first.send('GET', '/health').answer()).status).toBe(200);
  });
});
