import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { setTimeout as pass } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { client, gatewayTo, heard, instance, rawInstance } from '../testing/stage.ts';

const mebibyte = 1024 * 1024;

describe('a body on its way through', () => {
  it('goes on as it comes: the first part of an answer is there before the last', async () => {
    const answers: ServerResponse[] = [];
    const { port } = await instance((_, response) => {
      response.setHeader('content-type', 'text/event-stream');
      response.write('data: 1\n\n');
      answers.push(response);
    });
    const connection = await client(await gatewayTo(port));
    connection.send('GET', '/up/events');
    await heard(connection, 'data: 1\n\n');
    answers[0]?.write('data: 2\n\n');
    await heard(connection, 'data: 2\n\n');
    answers[0]?.end();
    expect(await heard(connection, '0\r\n\r\n')).toMatch(/transfer-encoding: chunked/i);
  });

  it('counts until it begins where it is a stream of events', async () => {
    const lastsMs = 50;
    const { port } = await instance((_, response) => {
      response.setHeader('content-type', 'text/event-stream');
      response.write('data: 1\n\n');
      response.on('close', () => response.end());
    });
    const gateway = await gatewayTo(port);
    const connection = await client(gateway);
    const startMs = performance.now();
    connection.send('GET', '/up/events');
    await heard(connection, 'data: 1\n\n');
    const begunMs = performance.now() - startMs;
    await pass(lastsMs);
    connection.close();
    const tookS = /^http_server_request_duration_seconds_sum\{.*"\/up\/?\*?".* (\S+)$/m;
    const metrics = async () => (await fetch(`${gateway.address}/metrics`)).text();
    await expect.poll(metrics).toMatch(tookS);
    expect(Number(tookS.exec(await metrics())?.[1])).toBeLessThanOrEqual(begunMs / 1e3);
  });

  it('goes on as it comes: the service hears the first part of a request before the last', async () => {
    const parts: string[] = [];
    const first = Promise.withResolvers<void>();
    const { port } = await instance((request, response) => {
      request.on('data', (part) => {
        parts.push(String(part));
        first.resolve();
      });
      request.on('end', () => response.end(parts.join('+')));
    });
    const connection = await client(await gatewayTo(port));
    connection.write('POST /up HTTP/1.1\r\nhost: a\r\ncontent-length: 10\r\n\r\nfirst');
    await first.promise;
    connection.write('later');
    expect((await connection.answer()).body).toBe('first+later');
  });

  it('keeps its chunks and its trailers, whole and byte by byte', async () => {
    const { port } = await instance((request, response) => {
      const parts: Buffer[] = [];
      request.on('data', (part) => parts.push(part));
      request.on('end', () => {
        response.setHeader('trailer', 'x-sum');
        response.write(Buffer.concat(parts));
        response.addTrailers({ 'x-sum': String(request.trailers['x-count']) });
        response.end();
      });
    });
    const service = await gatewayTo(port);
    const head = 'POST /up HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n';
    const text = `${head}3\r\nabc\r\n2\r\nde\r\n0\r\nx-count: 7\r\n\r\n`;
    for (const size of [text.length, 1]) {
      const connection = await client(service);
      for (let at = 0; at < text.length; at += size) connection.write(text.slice(at, at + size));
      const answer = await heard(connection, 'x-sum: 7\r\n\r\n');
      expect(answer).toContain('5\r\nabcde\r\n0\r\n');
    }
  });

  it('waits where the client does not take it: nothing piles up in between', async () => {
    let written = 0;
    let isDone = false;
    const { port } = await instance((_, response) => {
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
    const connection = await client(await gatewayTo(port));
    connection.socket.pause();
    connection.send('GET', '/up');
    // As much as the buffers of the system take, and then no more.
    let before = -1;
    await expect
      .poll(
        () => {
          const isStill = written === before && written > 0;
          before = written;
          return isStill;
        },
        { interval: 200, timeout: 10_000 },
      )
      .toBe(true);
    expect([written < 32 * mebibyte, isDone]).toEqual([true, false]);
    let taken = 0;
    connection.socket.on('data', (text: string) => {
      taken += text.length;
    });
    connection.socket.resume();
    await expect.poll(() => taken, { timeout: 10_000 }).toBeGreaterThan(64 * mebibyte);
    expect(isDone).toBe(true);
  });

  it('stays as it was while its client takes nothing, though more of it comes', async () => {
    const parts = Array.from({ length: 1_000 }, (_, number) => Buffer.alloc(16_000, `part ${number}, `));
    const sent = Promise.withResolvers<void>();
    const { port } = await instance(async (_, response) => {
      response.setHeader('content-length', 16_000 * parts.length);
      for (const part of parts) {
        // Each on its own, so that the gateway reads less than it would hold back.
        await new Promise((resolve) => setImmediate(resolve));
        if (!response.write(part)) sent.resolve();
      }
      // The systems on the way may hold all of it.
      sent.resolve();
      response.end();
    });
    const connection = await client(await gatewayTo(port));
    connection.send('GET', '/up').socket.pause();
    await sent.promise;
    connection.socket.resume();
    const { body } = await connection.answer();
    expect(body === Buffer.concat(parts).toString()).toBe(true);
  });

  it('waits where the service does not take it', async () => {
    const sockets: Socket[] = [];
    const { port } = await rawInstance((socket) => {
      socket.pause();
      sockets.push(socket);
    });
    const connection = await client(await gatewayTo(port));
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

  it('may take its client longer than the service may take for an answer', async () => {
    const { port } = await instance((request, response) => {
      const parts: Buffer[] = [];
      request.on('data', (part) => parts.push(part));
      request.on('end', () => {
        if (request.url !== '/never') response.end(Buffer.concat(parts));
      });
    });
    const service = await gatewayTo(port, { defaults: { attemptTimeoutMs: 100, timeoutMs: 150 } });
    const connection = await client(service);
    connection.write('POST /up HTTP/1.1\r\nhost: a\r\ncontent-length: 10\r\n\r\nfirst');
    const other = await client(service);
    for (const part of ['+', 'last']) {
      expect((await other.send('GET', '/up/never').answer()).status).toBe(504);
      connection.write(part);
    }
    expect((await connection.answer()).body).toBe('first+last');
  });

  it('is asked for with 100, and refused before it comes', async () => {
    const { port, server } = await instance((request, response) => {
      request.resume().on('end', () => response.end('taken'));
    });
    const service = await gatewayTo(port);
    const connection = await client(service);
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

  it('ends with its connection where the service does so: in chunks, or so too for HTTP/1.0', async () => {
    const { port } = await rawInstance((socket) => {
      socket.once('data', () => socket.end('HTTP/1.0 200 OK\r\nx-a: 1\r\n\r\nall of it'));
    });
    const service = await gatewayTo(port);
    const modern = await client(service);
    modern.send('GET', '/up');
    const answer = await heard(modern, '0\r\n\r\n');
    expect(answer).toBe(
      'HTTP/1.1 200 OK\r\nx-a: 1\r\ntransfer-encoding: chunked\r\n\r\n9\r\nall of it\r\n0\r\n\r\n',
    );
    const old = await client(service);
    old.write('GET /up HTTP/1.0\r\n\r\n');
    await old.ended();
    expect(old.unread).toBe('HTTP/1.1 200 OK\r\nx-a: 1\r\nconnection: close\r\n\r\nall of it');
  });

  it('is cut off where the service cuts it off, so that nobody takes it for whole', async () => {
    const { port } = await rawInstance((socket) => {
      socket.once('data', () => {
        socket.write('HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\nhalf');
        setTimeout(() => socket.destroy(), 20);
      });
    });
    const connection = await client(await gatewayTo(port));
    connection.send('GET', '/up');
    await heard(connection, 'half');
    await connection.ended();
    expect(connection.unread.endsWith('\r\n\r\nhalf')).toBe(true);
  });

  it('may be missing: HEAD, 204 and 304 leave the connection as it was', async () => {
    const { port } = await instance((request, response) => {
      if (request.url === '/304') response.writeHead(304, { etag: '"1"' }).end();
      else if (request.url === '/204') response.writeHead(204).end();
      else response.setHeader('content-length', 9).end('something');
    });
    const connection = await client(await gatewayTo(port));
    connection.send('HEAD', '/up').send('GET', '/up/304').send('GET', '/up/204').send('GET', '/up');
    expect((await connection.answer({ hasBody: false })).headers['content-length']).toBe('9');
    expect((await connection.answer({ hasBody: false })).status).toBe(304);
    expect((await connection.answer()).status).toBe(204);
    expect((await connection.answer()).body).toBe('something');
  });

  it('is let go when its client leaves, at every stage', async () => {
    const gone: string[] = [];
    const reached: string[] = [];
    const { port } = await instance((request, response) => {
      const stage = request.url as string;
      reached.push(stage);
      response.on('close', () => gone.push(stage));
      if (stage === '/answering') response.write('a');
      request.resume();
    });
    const service = await gatewayTo(port);
    for (const stage of ['/waiting', '/sending', '/answering']) {
      const connection = await client(service);
      const length = stage === '/sending' ? 10 : 1;
      connection.write(`POST /up${stage} HTTP/1.1\r\nhost: a\r\ncontent-length: ${length}\r\n\r\na`);
      await expect.poll(() => reached).toContain(stage);
      if (stage === '/answering') await heard(connection, '\r\n\r\n');
      connection.socket.destroy();
      await expect.poll(() => gone).toContain(stage);
    }
    const calls = await fetch(`${service.address}/_holdfast/calls`);
    expect(JSON.stringify(await calls.json())).toContain('"inFlight":0');
  });
});

describe('a connection', () => {
  it('that the service closes as idle costs no request that may be repeated', async () => {
    let connections = 0;
    const { port } = await rawInstance((socket) => {
      connections += 1;
      let requests = 0;
      socket.on('data', () => {
        requests += 1;
        // A second request finds the connection closed, as if it had been idle for too long.
        if (requests === 1) socket.write('HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok');
        else socket.resetAndDestroy();
      });
    });
    const service = await gatewayTo(port);
    const connection = await client(service);
    for (let turn = 0; turn < 3; turn++) {
      connection.send('GET', '/up');
      expect((await connection.answer()).body).toBe('ok');
    }
    expect(connections).toBe(3);
    // What may not be repeated: nobody knows whether the service has read it.
    connection.send('POST', '/up', [], 'x');
    expect((await connection.answer()).status).toBe(503);
  });

  it('with bytes that nobody asked for is not used again', async () => {
    let connections = 0;
    const { port } = await rawInstance((socket) => {
      connections += 1;
      socket.on('data', () => {
        socket.write(
          'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nokHTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\nevil',
        );
      });
    });
    const connection = await client(await gatewayTo(port));
    for (let turn = 0; turn < 3; turn++) {
      connection.send('GET', '/up');
      expect((await connection.answer()).body).toBe('ok');
    }
    expect(connections).toBe(3);
  });

  it('is answered in the order of its requests, however they come', async () => {
    const { port } = await instance((request, response) => {
      setTimeout(
        () => response.setHeader('content-length', 2).end(request.url),
        request.url === '/1' ? 50 : 0,
      );
    });
    const connection = await client(await gatewayTo(port));
    connection
      .send('GET', '/up/1')
      .send('GET', '/up/2')
      .send('POST', '/up/3', [], 'body')
      .send('GET', '/up/4');
    const bodies = [];
    for (let turn = 0; turn < 4; turn++) bodies.push((await connection.answer()).body);
    expect(bodies).toEqual(['/1', '/2', '/3', '/4']);
  });

  it('passes nothing on behind its last answer', async () => {
    const asked: string[] = [];
    const { port } = await instance(({ url }, response) => {
      asked.push(String(url));
      response.end();
    });
    const service = await gatewayTo(port);
    const connection = await client(service);
    const last = 'GET /up/last HTTP/1.1\r\nhost: a\r\nconnection: close\r\n';
    // The answer to the first tells that the beginning of the last was read on its own.
    connection.write(`GET /up/first HTTP/1.1\r\nhost: a\r\n\r\n${last}x-a: `);
    await connection.answer();
    connection.write('1\r\n\r\n');
    await connection.answer();
    // It is still open from here, and so heard there.
    connection.write('2\r\n\r\n');
    await connection.ended();
    const other = await client(service);
    await other.send('GET', '/up/other').answer();
    expect(asked).toEqual(['/first', '/last', '/other']);
  });

  it('is closed when a header never ends, a body trickles, or nothing comes', async () => {
    const { port } = await instance((request, response) =>
      request.resume().on('end', () => response.end()),
    );
    const service = await gatewayTo(port, { checkEveryMs: 20 });
    const slow = await client(service);
    slow.write('GET /up HTTP/1.1\r\nhost: a\r\n');
    const trickle = setInterval(() => slow.write('a: b\r\n'), 10);
    slow.socket.once('close', () => clearInterval(trickle));
    expect((await slow.answer()).status).toBe(408);
    clearInterval(trickle);
    const body = await client(service);
    body.write('POST /up HTTP/1.1\r\nhost: a\r\ncontent-length: 100\r\n\r\na');
    await body.ended();
    const idle = await client(service);
    idle.send('GET', '/up');
    await idle.answer();
    await idle.ended();
  });
});
