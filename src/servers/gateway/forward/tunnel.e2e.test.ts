import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import { startService } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { forEachSeed } from '../../../foundation/std/testing/index.ts';
import type { GatewayConfig } from '../../../operations/topology/index.ts';
import { fixedConfigSource } from '../config/index.ts';
import { gatewayService } from '../service.ts';
import {
  addCleanup,
  connectRawClient,
  startGatewayForUpstreamPort,
  startHttpUpstream,
  startRawTcpUpstream,
  startRegistryWithInstances,
  waitForTextOnConnection,
} from '../testing/stage.ts';
import { FrameBoundaryTracker, readWebSocketPayloadLength, webSocketCloseFrame } from './frames.ts';

const upgrade = [
  'Connection: Upgrade',
  'Upgrade: websocket',
  'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==',
];

/** Starts a service that accepts WebSocket upgrades and hands each socket to `talk`. */
async function speaker(talk: (socket: Socket) => void): Promise<number> {
  const { port, server } = await startHttpUpstream((_, response) => response.end());
  server.on('upgrade', (request, socket: Socket, head: Buffer) => {
    const key = `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
    const accept = createHash('sha1').update(key).digest('base64');
    const fields = ['Connection: Upgrade', 'Upgrade: websocket', `Sec-WebSocket-Accept: ${accept}`];
    socket.on('error', () => {});
    socket.write(`HTTP/1.1 101 Switching Protocols\r\n${fields.join('\r\n')}\r\n\r\n`);
    if (head.length > 0) socket.unshift(head);
    talk(socket);
    addCleanup(() => socket.destroy());
  });
  return port;
}

const frame = (text: string): string => `\x81${String.fromCharCode(text.length)}${text}`;

describe('WebSocket tunnel', () => {
  it('forwards bytes unchanged both ways, including those sent with the handshake', async () => {
    const port = await speaker((socket) => {
      socket.write(frame('hello'), 'latin1');
      socket.on('data', (bytes) => socket.write(bytes));
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    // Bytes that directly follow the request already belong to the new protocol.
    connection.send('GET', '/up/chat', upgrade).write(Buffer.from([0x82, 3, 1, 2, 255]));
    const answer = await connection.answer();
    expect([answer.status, answer.headers.upgrade, answer.headers['sec-websocket-accept']]).toEqual([
      101,
      'websocket',
      'ICX+Yqv66kxgM0FcWaLWlFLwTAI=',
    ]);
    expect(await waitForTextOnConnection(connection, '\x01\x02\xff')).toBe(
      `${frame('hello')}\x82\x03\x01\x02\xff`,
    );
  });

  it('lets the service keep sending after the client half-closes', async () => {
    const port = await speaker((socket) => {
      socket.on('end', () => socket.end(frame('goodbye'), 'latin1'));
      socket.resume();
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.send('GET', '/up/chat', upgrade);
    await connection.answer();
    connection.socket.end();
    await waitForTextOnConnection(connection, 'goodbye');
    await connection.ended();
  });

  it('lets the client keep sending after the service half-closes', async () => {
    let told = '';
    const port = await speaker((socket) => {
      socket.on('data', (bytes) => {
        told += bytes;
      });
      socket.end(frame('goodbye'), 'latin1');
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.send('GET', '/up/chat', upgrade);
    await connection.answer();
    await connection.ended();
    connection.socket.end('one more thing');
    await expect.poll(() => told).toBe('one more thing');
  });

  it('sends close code 1012 to both sides at a frame boundary when the gateway drains', async () => {
    const told: Buffer[] = [];
    const port = await speaker((socket) => {
      socket.on('data', (bytes: Buffer) => told.push(bytes));
      // The rest of the frame follows the close frame, which shows that the drain has reached the tunnel.
      socket.once('data', () => socket.write('done\x81\x04lost', 'latin1'));
      socket.write('\x81\x06whole?', 'latin1');
      socket.write('\x81\x08half', 'latin1');
    });
    const service = await startGatewayForUpstreamPort(port);
    const connection = await connectRawClient(service);
    connection.send('GET', '/up/chat', upgrade);
    await connection.answer();
    await waitForTextOnConnection(connection, 'half');
    const drained = service.drain();
    await connection.ended();
    const close = webSocketCloseFrame(1012, false).toString('latin1');
    expect(connection.unread).toBe(`\x81\x06whole?\x81\x08halfdone${close}`);
    await expect.poll(() => Buffer.concat(told)).toEqual(webSocketCloseFrame(1012, true));
    connection.close();
    await drained;
  });

  it('forwards a rejected upgrade as an ordinary response', async () => {
    const { port, server } = await startHttpUpstream(() => {});
    server.on('upgrade', (_, socket: Socket) => {
      socket.end('HTTP/1.1 403 Forbidden\r\ncontent-length: 2\r\n\r\nno');
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.send('GET', '/up/chat', upgrade);
    expect(await connection.answer()).toMatchObject({ status: 403, body: 'no' });
  });

  it('retries the handshake elsewhere when an instance hangs, and counts the failure', async () => {
    const speaking = await speaker((socket) => socket.write(frame('hello'), 'latin1'));
    let asked = 0;
    const hung = await startRawTcpUpstream((socket) => socket.on('data', () => (asked += 1)));
    const config: GatewayConfig = {
      routes: [{ prefix: '/up', service: 'up', attemptTimeoutMs: 1_000 }],
      services: { up: { balance: 'round-robin' } },
    };
    const service = await startService(gatewayService(fixedConfigSource(config)), {
      host: nodeHost({ faultsAllowed: false }),
      env: {
        HOLDFAST_REGISTRY: await startRegistryWithInstances('up', [hung.port, speaking]),
        LOG_LEVEL: 'silent',
      },
    });
    addCleanup(() => service.drain(100));
    while (asked === 0) {
      const connection = await connectRawClient(service);
      connection.send('GET', '/up/chat', upgrade);
      expect((await connection.answer()).status).toBe(101);
      await waitForTextOnConnection(connection, 'hello');
      connection.close();
    }
    expect(await (await fetch(`${service.address}/_holdfast/calls`)).text()).toContain('"bad":1');
  });

  it('closes both sides when either is reset', async () => {
    const sockets: Socket[] = [];
    const port = await speaker((socket) => sockets.push(socket.resume()));
    const service = await startGatewayForUpstreamPort(port);
    const leaving = await connectRawClient(service);
    leaving.send('GET', '/up/chat', upgrade);
    await leaving.answer();
    leaving.socket.resetAndDestroy();
    await expect.poll(() => sockets[0]?.destroyed).toBe(true);
    const left = await connectRawClient(service);
    left.send('GET', '/up/chat', upgrade);
    await left.answer();
    sockets[1]?.resetAndDestroy();
    await left.ended();
  });
});

/** Builds a masked client frame if `key` is given, and otherwise a server frame. */
function frameOf(first: number, payload: Buffer, key?: Buffer): Buffer {
  const size = payload.length;
  const isLong = size >= 65_536;
  const short = size < 126 ? size : isLong ? 127 : 126;
  const extended = Buffer.alloc(short < 126 ? 0 : isLong ? 8 : 2);
  if (isLong) extended.writeUInt32BE(size, 4);
  else if (extended.length > 0) extended.writeUInt16BE(size);
  const head = Buffer.from([first, short | (key === undefined ? 0 : 0x80)]);
  const masked = key === undefined ? payload : payload.map((byte, at) => byte ^ (key[at % 4] as number));
  return Buffer.concat([head, extended, key ?? Buffer.alloc(0), masked]);
}

const closeWith = (code: number, why = ''): readonly [number, Buffer] => {
  const payload = Buffer.alloc(2 + why.length, why.padStart(2 + why.length));
  payload.writeUInt16BE(code);
  return [0x88, payload];
};

// The categories of the Autobahn test suite. The endpoints validate frames, so the gateway forwards all.
describe.each<readonly [string, readonly (readonly [number, Buffer])[]]>([
  [
    'texts and bytes of every size',
    [0, 125, 126, 65_535, 65_536].map((size) => [0x82, Buffer.alloc(size, 7)]),
  ],
  [
    'pings and pongs',
    [
      [0x89, Buffer.from('ping')],
      [0x8a, Buffer.alloc(125)],
      [0x89, Buffer.alloc(0)],
    ],
  ],
  [
    'reserved bits and opcodes',
    [
      [0xc1, Buffer.from('rsv')],
      [0x83, Buffer.from('?')],
      [0x8b, Buffer.alloc(1)],
    ],
  ],
  [
    'fragments with control frames in between',
    [
      [0x01, Buffer.from('a')],
      [0x89, Buffer.from('p')],
      [0x00, Buffer.from('b')],
      [0x80, Buffer.from('c')],
    ],
  ],
  ['invalid UTF-8', [[0x81, Buffer.from([0xce, 0xba, 0xe1, 0xed, 0xa0, 0x80])]]],
  ['a control frame that is too large', [[0x89, Buffer.alloc(126)]]],
  ['close codes', [closeWith(1000, 'done'), closeWith(1005), closeWith(4999), [0x88, Buffer.alloc(0)]]],
])('WebSocket frames: %s', (_, frames) => {
  it('forwards the frames unchanged in both directions', async () => {
    const key = Buffer.from([1, 2, 3, 4]);
    const fromClient = Buffer.concat(frames.map(([first, payload]) => frameOf(first, payload, key)));
    const fromService = Buffer.concat(frames.map(([first, payload]) => frameOf(first, payload)));
    const heardThere: Buffer[] = [];
    const port = await speaker((socket) => {
      socket.on('data', (bytes: Buffer) => heardThere.push(bytes));
      socket.write(fromService);
    });
    const connection = await connectRawClient(await startGatewayForUpstreamPort(port));
    connection.send('GET', '/up/chat', upgrade);
    await connection.answer();
    connection.write(fromClient);
    await expect.poll(() => Buffer.concat(heardThere).equals(fromClient)).toBe(true);
    await expect.poll(() => connection.unread === fromService.toString('latin1')).toBe(true);
  });
});

describe('FrameFollower', () => {
  it('finds frame boundaries however the bytes are split', () => {
    forEachSeed(100, (prng) => {
      const ends: number[] = [];
      const parts: Buffer[] = [];
      let size = 0;
      for (let count = 0; count < 6; count++) {
        const length = [0, 5, 125, 126, 300, 65_535, 65_536, 70_000][prng.below(8)] as number;
        const mask = prng.chance(0.5) ? 0x80 : 0;
        const short = length < 126 ? length : length < 65_536 ? 126 : 127;
        const extended = Buffer.alloc(short === 126 ? 2 : short === 127 ? 8 : 0);
        if (extended.length > 0)
          extended.writeUIntBE(length, Math.max(0, extended.length - 6), Math.min(6, extended.length));
        const key = Buffer.alloc(mask === 0 ? 0 : 4, 7);
        parts.push(Buffer.from([0x82, mask | short]), extended, key, Buffer.alloc(length, 0xff));
        size += 2 + extended.length + key.length + length;
        ends.push(size);
      }
      const bytes = Buffer.concat(parts);
      const frames = new FrameBoundaryTracker(readWebSocketPayloadLength);
      const found: number[] = [];
      for (let at = 0; at < bytes.length;) {
        const until = Math.min(bytes.length, at + 1 + prng.below(prng.chance(0.5) ? 4 : 40_000));
        const part = bytes.subarray(at, until);
        at += frames.take(part, true);
        if (frames.isBetween) found.push(at);
      }
      expect(found).toEqual(ends);
    });
  });
});
