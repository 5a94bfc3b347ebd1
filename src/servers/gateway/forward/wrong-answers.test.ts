import type { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { startService } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { fixedConfigSource } from '../config/index.ts';
import { gatewayService } from '../service.ts';
import {
  addCleanup,
  connectRawClient,
  startGatewayForUpstreamPort,
  startRawTcpUpstream,
  startRegistryWithInstances,
  waitForTextOnConnection,
} from '../testing/stage.ts';

it('returns 502 when an instance sends endless interim responses', async () => {
  const { port } = await startRawTcpUpstream((socket) => {
    socket.once('data', () => socket.write('HTTP/1.1 102 \r\n\r\n'.repeat(10_000)));
  });
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  connection.send('POST', '/up');
  expect(await waitForTextOnConnection(connection, 'requestId')).toContain('HTTP/1.1 502');
});

it('returns 502 when an instance switches protocols without an upgrade request', async () => {
  const { port } = await startRawTcpUpstream((socket) => {
    socket.on('data', () => socket.write('HTTP/1.1 101 \r\nconnection: upgrade\r\nupgrade: x\r\n\r\n'));
  });
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  expect((await connection.send('POST', '/up').answer()).status).toBe(502);
});

it('strips an h2c upgrade from a forwarded request', async () => {
  const { port } = await startRawTcpUpstream((socket) => {
    socket.on('data', (bytes) => {
      const text = String(bytes);
      socket.write(`HTTP/1.1 200 \r\ncontent-length: ${text.length}\r\n\r\n${text}`);
    });
  });
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  const fields = ['Connection: Upgrade, HTTP2-Settings', 'Upgrade: h2c', 'HTTP2-Settings: AAMAAABk'];
  const { body } = await connection.send('GET', '/up', fields).answer();
  expect(body).not.toMatch(/upgrade|http2/i);
});

it('does not reuse a connection whose request body was cut short by a 500', async () => {
  const sockets: Socket[] = [];
  const { port } = await startRawTcpUpstream((socket) => {
    const number = sockets.push(socket);
    socket.on('data', (bytes) => {
      const isNext = String(bytes).startsWith('GET');
      if (isNext) socket.write(`HTTP/1.1 200 \r\ncontent-length: 1\r\n\r\n${number}`);
      else if (number === 1) socket.write('HTTP/1.1 500 \r\ncontent-length: 4\r\n\r\nab');
    });
  });
  const service = await startGatewayForUpstreamPort(port);
  const early = await connectRawClient(service);
  early.write('POST /up/early HTTP/1.1\r\nHost: test\r\nContent-Length: 10\r\n\r\nfirst');
  await waitForTextOnConnection(early, 'ab');
  early.write('later');
  const next = await connectRawClient(service);
  // After this response, the gateway has read the rest of the body.
  await next.send('GET', '/nowhere').answer();
  sockets[0]?.write('cd');
  await waitForTextOnConnection(early, 'abcd');
  expect((await next.send('GET', '/up/next').answer()).body).toBe('2');
});

it('closes the connection of a 500 response when the retry succeeds elsewhere', async () => {
  const closed = Promise.withResolvers<void>();
  const bad = await startRawTcpUpstream((socket) => {
    socket.on('data', () => socket.write('HTTP/1.1 500 \r\ncontent-length: 4\r\n\r\nab'));
    socket.on('close', () => closed.resolve());
    socket.on('end', closed.resolve);
  });
  const good = await startRawTcpUpstream((socket) => {
    socket.on('data', () => socket.write('HTTP/1.1 200 \r\ncontent-length: 2\r\n\r\nok'));
  });
  const registry = await startRegistryWithInstances('up', [bad.port, good.port]);
  const source = fixedConfigSource({ routes: [{ prefix: '/up', service: 'up' }] });
  const service = await startService(gatewayService(source), {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: registry, LOG_LEVEL: 'silent' },
  });
  addCleanup(() => service.drain(100));
  const connection = await connectRawClient(service);
  for (let turn = 0; turn < 2; turn++) {
    expect((await connection.send('GET', '/up').answer()).body).toBe('ok');
  }
  await closed.promise;
});

it('closes the upstream connection when the client abandons a large 500 response', async () => {
  const closed = Promise.withResolvers<void>();
  const { port } = await startRawTcpUpstream((socket) => {
    const size = 64 * 1024 * 1024;
    socket.once('data', () => {
      socket.write(`HTTP/1.1 500 \r\ncontent-length: ${size}\r\n\r\n`);
      socket.write(Buffer.alloc(size));
    });
    socket.on('close', () => closed.resolve());
  });
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  connection.send('GET', '/up');
  await waitForTextOnConnection(connection, '\r\n\r\n');
  connection.socket.pause();
  // After this response, the gateway has stopped reading from the instance.
  await connectRawClient(await startGatewayForUpstreamPort(port)).then((other) =>
    other.send('GET', '/nowhere').answer(),
  );
  connection.close();
  await closed.promise;
});

it('strips Transfer-Encoding from a 204 response', async () => {
  const { port } = await startRawTcpUpstream((socket) => {
    socket.on('data', () => socket.write('HTTP/1.1 204 \r\ntransfer-encoding: chunked\r\n\r\n'));
  });
  const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
  expect((await connection.send('GET', '/up').answer()).headers).toEqual({});
});
