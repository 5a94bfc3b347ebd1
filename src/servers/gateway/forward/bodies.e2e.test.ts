import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { setTimeout as pass } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import {
  connectRawClient,
  startGatewayForUpstreamPort,
  startHttpUpstream,
  startRawTcpUpstream,
  waitForTextOnConnection,
} from '../testing/stage.ts';

const mebibyte = 1024 * 1024;

describe('body forwarding', () => {
  it('streams a response: the first part reaches the client before the last is sent', async () => {
    const answers: ServerResponse[] = [];
    const { port } = await startHttpUpstream((_, response) => {
      response.setHeader('content-type', 'text/event-stream');
      response.write('data: 1\n\n');
      answers.push(response);
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.send('GET', '/up/events');
    await waitForTextOnConnection(connection, 'data: 1\n\n');
    answers[0]?.write('data: 2\n\n');
    await waitForTextOnConnection(connection, 'data: 2\n\n');
    answers[0]?.end();
    expect(await waitForTextOnConnection(connection, '0\r\n\r\n')).toMatch(/transfer-encoding: chunked/i);
  });

  it('measures the latency of an event stream only until its response begins', async () => {
    const lastsMs = 50;
    const { port } = await startHttpUpstream((_, response) => {
      response.setHeader('content-type', 'text/event-stream');
      response.write('data: 1\n\n');
      response.on('close', () => response.end());
    });
    const gateway = await startGatewayForUpstreamPort(port);
    const connection = await connectRawClient(gateway);
    const startMs = performance.now();
    connection.send('GET', '/up/events');
    await waitForTextOnConnection(connection, 'data: 1\n\n');
    const begunMs = performance.now() - startMs;
    await pass(lastsMs);
    connection.close();
    const tookS = /^http_server_request_duration_seconds_sum\{.*"\/up\/?\*?".* (\S+)$/m;
    const metrics = async () => (await fetch(`${gateway.address}/metrics`)).text();
    await expect.poll(metrics).toMatch(tookS);
    expect(Number(tookS.exec(await metrics())?.[1])).toBeLessThanOrEqual(begunMs / 1e3);
  });

  it('streams a request: the first part reaches the service before the last is sent', async () => {
    const parts: string[] = [];
    const first = Promise.withResolvers<void>();
    const { port } = await startHttpUpstream((request, response) => {
      request.on('data', (part) => {
        parts.push(String(part));
        first.resolve();
      });
      request.on('end', () => response.end(parts.join('+')));
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.write('POST /up HTTP/1.1\r\nhost: a\r\ncontent-length: 10\r\n\r\nfirst');
    await first.promise;
    connection.write('later');
    expect((await connection.answer()).body).toBe('first+later');
  });

  it('preserves a chunked body and its trailers, sent whole or byte by byte', async () => {
    const { port } = await startHttpUpstream((request, response) => {
      const parts: Buffer[] = [];
      request.on('data', (part) => parts.push(part));
      request.on('end', () => {
        response.setHeader('trailer', 'x-sum');
        response.write(Buffer.concat(parts));
        response.addTrailers({ 'x-sum': String(request.trailers['x-count']) });
        response.end();
      });
    });
    const service = await startGatewayForUpstreamPort(port);
    const head = 'POST /up HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n';
    const text = `${head}3\r\nabc\r\n2\r\nde\r\n0\r\nx-count: 7\r\n\r\n`;
    for (const size of [text.length, 1]) {
      const connection = await connectRawClient(service);
      for (let at = 0; at < text.length; at += size) connection.write(text.slice(at, at + size));
      const answer = await waitForTextOnConnection(connection, 'x-sum: 7\r\n\r\n');
      expect(answer).toContain('5\r\nabcde\r\n0\r\n');
    }
  });

  it('applies backpressure to the service while the client does not read', async () => {
    let written = 0;
    let isDone = false;
    const { port } = await startHttpUpstream((_, response) => {
      response.setHeader('content-length', 64 * mebibyte);
      const part = Buffer.alloc(mebibyte, 'x');
      const more = (): void => {
        while (written < 64 * mebibyte) {
          written += part.length;
          if (!response.write(part)) {
            response.once('drain', more);
            return;
          }
        }
        isDone = true;
        response.end();
      };
      more();
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.socket.pause();
    connection.send('GET', '/up');
    // The service writes until the kernel's buffers are full, and then stalls.
    let before = -1;
    await expect
      .poll(
        () => {
          const isStill = written === before && written > 0;
          before = written;
          return isStill;
        },
        { interval: 200 },
      )
      .toBe(true);
    expect([written < 32 * mebibyte, isDone]).toEqual([true, false]);
    let taken = 0;
    connection.socket.on('data', (text: string) => {
      taken += text.length;
    });
    connection.socket.resume();
    await expect.poll(() => taken).toBeGreaterThan(64 * mebibyte);
    expect(isDone).toBe(true);
  });

  it('does not corrupt a response that keeps arriving while the client is paused', async () => {
    const parts = Array.from({ length: 1_000 }, (_, number) => Buffer.alloc(16_000, `part ${number}, `));
    const sent = Promise.withResolvers<void>();
    const { port } = await startHttpUpstream(async (_, response) => {
      response.setHeader('content-length', 16_000 * parts.length);
      for (const part of parts) {
        // Each part is sent separately, so that each read of the gateway is below its backpressure threshold.
        await new Promise((resolve) => setImmediate(resolve));
        if (!response.write(part)) sent.resolve();
      }
      // The kernel's buffers may be large enough for the whole body.
      sent.resolve();
      response.end();
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.send('GET', '/up').socket.pause();
    await sent.promise;
    connection.socket.resume();
    const { body } = await connection.answer();
    expect(body === Buffer.concat(parts).toString()).toBe(true);
  });

  it('applies backpressure to the client while the service does not read', async () => {
    const sockets: Socket[] = [];
    const { port } = await startRawTcpUpstream((socket) => {
      socket.pause();
      sockets.push(socket);
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.write(`PUT /up HTTP/1.1\r\nhost: a\r\ncontent-length: ${15 * mebibyte}\r\n\r\n`);
    const part = Buffer.alloc(mebibyte);
    for (let sent = 0; sent < 15; sent++) connection.write(part);
    await expect.poll(() => sockets.length).toBe(1);
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(connection.socket.writableLength).toBeGreaterThan(0);
    const [socket] = sockets as [Socket];
    let taken = 0;
    socket.on('data', (bytes) => {
      taken += bytes.length;
      if (taken > 15 * mebibyte) socket.write('HTTP/1.1 204 No Content\r\n\r\n');
    });
    socket.resume();
    expect((await connection.answer()).status).toBe(204);
  });

  it("does not count a slow upload against the route's timeout", async () => {
    const { port } = await startHttpUpstream((request, response) => {
      const parts: Buffer[] = [];
      request.on('data', (part) => parts.push(part));
      request.on('end', () => {
        if (request.url !== '/never') response.end(Buffer.concat(parts));
      });
    });
    const service = await startGatewayForUpstreamPort(port, {
      defaults: { attemptTimeoutMs: 100, timeoutMs: 150 },
      host: steadyHost(),
    });
    const connection = await connectRawClient(service);
    connection.write('POST /up HTTP/1.1\r\nhost: a\r\ncontent-length: 10\r\n\r\nfirst');
    const other = await connectRawClient(service);
    for (const part of ['+', 'last']) {
      expect((await other.send('GET', '/up/never').answer()).status).toBe(504);
      connection.write(part);
    }
    expect((await connection.answer()).body).toBe('first+last');
  });

  it('forwards 100 Continue, and a rejection that precedes the request body', async () => {
    const { port, server } = await startHttpUpstream((request, response) => {
      request.resume().on('end', () => response.end('taken'));
    });
    const service = await startGatewayForUpstreamPort(port);
    const connection = await connectRawClient(service);
    const head = 'POST /up HTTP/1.1\r\nhost: a\r\nexpect: 100-continue\r\ncontent-length: 2\r\n\r\n';
    connection.write(head);
    expect((await connection.answer()).status).toBe(100);
    connection.write('ab');
    expect((await connection.answer()).body).toBe('taken');
    server.on('checkContinue', (_: IncomingMessage, response: ServerResponse) => {
      response.writeHead(401, { 'content-length': 0 }).end();
    });
    connection.write(head);
    const refused = await connection.answer();
    expect([refused.status, refused.headers.connection]).toEqual([401, 'close']);
    await connection.ended();
  });

  it('chunks a close-delimited response for HTTP/1.1 clients, but not for HTTP/1.0', async () => {
    const { port } = await startRawTcpUpstream((socket) => {
      socket.once('data', () => socket.end('HTTP/1.0 200 OK\r\nx-a: 1\r\n\r\nall of it'));
    });
    const service = await startGatewayForUpstreamPort(port);
    const modern = await connectRawClient(service);
    modern.send('GET', '/up');
    const answer = await waitForTextOnConnection(modern, '0\r\n\r\n');
    expect(answer).toBe(
      'HTTP/1.1 200 OK\r\nx-a: 1\r\ntransfer-encoding: chunked\r\n\r\n9\r\nall of it\r\n0\r\n\r\n',
    );
    const old = await connectRawClient(service);
    old.write('GET /up HTTP/1.0\r\n\r\n');
    await old.ended();
    expect(old.unread).toBe('HTTP/1.1 200 OK\r\nx-a: 1\r\nconnection: close\r\n\r\nall of it');
  });

  it('closes the client connection when the service truncates a response', async () => {
    const { port } = await startRawTcpUpstream((socket) => {
      socket.once('data', () => {
        socket.write('HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\nhalf');
        setTimeout(() => socket.destroy(), 20);
      });
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.send('GET', '/up');
    await waitForTextOnConnection(connection, 'half');
    await connection.ended();
    expect(connection.unread.endsWith('\r\n\r\nhalf')).toBe(true);
  });

  it('keeps the connection usable after bodiless responses: HEAD, 204 and 304', async () => {
    const { port } = await startHttpUpstream((request, response) => {
      if (request.url === '/304') response.writeHead(304, { etag: '"1"' }).end();
      else if (request.url === '/204') response.writeHead(204).end();
      else response.setHeader('content-length', 9).end('something');
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.send('HEAD', '/up').send('GET', '/up/304').send('GET', '/up/204').send('GET', '/up');
    expect((await connection.answer({ hasBody: false })).headers['content-length']).toBe('9');
    expect((await connection.answer({ hasBody: false })).status).toBe(304);
    expect((await connection.answer()).status).toBe(204);
    expect((await connection.answer()).body).toBe('something');
  });

  it('aborts the upstream request when the client disconnects at any stage', async () => {
    const gone: string[] = [];
    const reached: string[] = [];
    const { port } = await startHttpUpstream((request, response) => {
      const stage = request.url as string;
      reached.push(stage);
      response.on('close', () => gone.push(stage));
      if (stage === '/answering') response.write('a');
      request.resume();
    });
    const service = await startGatewayForUpstreamPort(port);
    for (const stage of ['/waiting', '/sending', '/answering']) {
      const connection = await connectRawClient(service);
      const length = stage === '/sending' ? 10 : 1;
      connection.write(`POST /up${stage} HTTP/1.1\r\nhost: a\r\ncontent-length: ${length}\r\n\r\na`);
      await expect.poll(() => reached).toContain(stage);
      if (stage === '/answering') await waitForTextOnConnection(connection, '\r\n\r\n');
      connection.socket.destroy();
      await expect.poll(() => gone).toContain(stage);
    }
    const calls = await fetch(`${service.address}/_holdfast/calls`);
    expect(JSON.stringify(await calls.json())).toContain('"inFlight":0');
  });
});

describe('gateway connections', () => {
  it('resends an idempotent request when the service resets a reused connection', async () => {
    let connections = 0;
    const { port } = await startRawTcpUpstream((socket) => {
      connections += 1;
      let requests = 0;
      socket.on('data', () => {
        requests += 1;
        // A second request finds the connection closed, as if it had been idle for too long.
        if (requests === 1) socket.write('HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok');
        else socket.resetAndDestroy();
      });
    });
    const service = await startGatewayForUpstreamPort(port);
    const connection = await connectRawClient(service);
    for (let turn = 0; turn < 3; turn++) {
      connection.send('GET', '/up');
      expect((await connection.answer()).body).toBe('ok');
    }
    expect(connections).toBe(3);
    // A POST is not resent, because the service may already have read it.
    connection.send('POST', '/up', [], 'x');
    expect((await connection.answer()).status).toBe(503);
  });

  it('does not reuse an upstream connection that sent unsolicited bytes', async () => {
    let connections = 0;
    const { port } = await startRawTcpUpstream((socket) => {
      connections += 1;
      socket.on('data', () => {
        socket.write(
          'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nokHTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\nevil',
        );
      });
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    for (let turn = 0; turn < 3; turn++) {
      connection.send('GET', '/up');
      expect((await connection.answer()).body).toBe('ok');
    }
    expect(connections).toBe(3);
  });

  it('responds to pipelined requests in order when the first is the slowest', async () => {
    const { port } = await startHttpUpstream((request, response) => {
      setTimeout(
        () => response.setHeader('content-length', 2).end(request.url),
        request.url === '/1' ? 50 : 0,
      );
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection
      .send('GET', '/up/1')
      .send('GET', '/up/2')
      .send('POST', '/up/3', [], 'body')
      .send('GET', '/up/4');
    const bodies = [];
    for (let turn = 0; turn < 4; turn++) bodies.push((await connection.answer()).body);
    expect(bodies).toEqual(['/1', '/2', '/3', '/4']);
  });

  it('forwards nothing that follows a request with Connection: close', async () => {
    const asked: string[] = [];
    const { port } = await startHttpUpstream(({ url }, response) => {
      asked.push(String(url));
      response.end();
    });
    const service = await startGatewayForUpstreamPort(port);
    const connection = await connectRawClient(service);
    const last = 'GET /up/last HTTP/1.1\r\nhost: a\r\nconnection: close\r\n';
    // The first response proves that the start of the last request was read separately.
    connection.write(`GET /up/first HTTP/1.1\r\nhost: a\r\n\r\n${last}x-a: `);
    await connection.answer();
    connection.write('1\r\n\r\n');
    await connection.answer();
    // The client's side is still open, so the gateway receives these bytes.
    connection.write('2\r\n\r\n');
    await connection.ended();
    const other = await connectRawClient(service);
    await other.send('GET', '/up/other').answer();
    expect(asked).toEqual(['/first', '/last', '/other']);
  });

  it('closes a connection on an endless header, a stalled body or idleness', async () => {
    const { port } = await startHttpUpstream((request, response) =>
      request.resume().on('end', () => response.end()),
    );
    const service = await startGatewayForUpstreamPort(port, { checkEveryMs: 20 });
    const slow = await connectRawClient(service);
    slow.write('GET /up HTTP/1.1\r\nhost: a\r\n');
    const trickle = setInterval(() => slow.write('a: b\r\n'), 10);
    slow.socket.once('close', () => clearInterval(trickle));
    expect((await slow.answer()).status).toBe(408);
    clearInterval(trickle);
    const body = await connectRawClient(service);
    body.write('POST /up HTTP/1.1\r\nhost: a\r\ncontent-length: 100\r\n\r\na');
    await body.ended();
    const idle = await connectRawClient(service);
    idle.send('GET', '/up');
    await idle.answer();
    await idle.ended();
  });
});
