import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { type Instance, instanceAt } from '../../../network/calls/index.ts';
import { limits } from '../limits.ts';
import { addCleanup, startRawTcpUpstream } from '../testing/stage.ts';
import type { InstanceConnection } from './connection.ts';
import { ConnectionPool } from './pool.ts';

/** Sends one request, and pauses the socket on the last part of the response. */
function ask(pool: ConnectionPool, instance: Instance): Promise<InstanceConnection> {
  return new Promise((resolve, reject) => {
    const stopAtEnd = ({ bodyEnd, socket }: InstanceConnection): boolean => {
      if (bodyEnd.hasCome) socket.pause();
      return true;
    };
    const connection = pool.take(instance) ?? pool.open(instance);
    connection.begin({
      method: 'GET',
      mayUpgrade: false,
      connected({ socket }) {
        connection.hasWholeRequest = true;
        socket.write('GET / HTTP/1.1\r\nhost: test\r\n\r\n');
      },
      responded: stopAtEnd,
      body: stopAtEnd,
      ended: resolve,
      broken: (_, cause) => reject(cause),
      informed() {},
      switched() {},
      drained() {},
    });
  });
}

/** Creates a pool, and a raw TCP instance whose connections `talk` handles. */
async function poolTo(talk: (socket: Socket) => void): Promise<readonly [ConnectionPool, Instance]> {
  const { port } = await startRawTcpUpstream(talk);
  const pool = new ConnectionPool(nodeHost({ faultsAllowed: false }).clock);
  addCleanup(() => pool.close());
  return [pool, instanceAt('subject', `http://127.0.0.1:${port}`)];
}

const answer = 'HTTP/1.1 200 \r\ncontent-length: 2\r\n\r\nok';

it.each([
  ['at once', [answer]],
  ['in parts', [answer.slice(0, -1), answer.slice(-1)]],
])('resumes a paused connection for reuse after a response that arrived %s', async (_, parts) => {
  const [pool, instance] = await poolTo((socket) => {
    socket.setNoDelay().on('data', async () => {
      for (const part of parts) {
        socket.write(part);
        await nextTurn();
      }
    });
  });
  const first = await ask(pool, instance);
  expect(await ask(pool, instance)).toBe(first);
});

it('removes an idle connection from the pool as soon as it sends unsolicited bytes', async () => {
  const sockets: Socket[] = [];
  const [pool, instance] = await poolTo((socket) => {
    sockets.push(socket);
    socket.on('data', () => socket.write(answer));
  });
  const { socket } = await ask(pool, instance);
  sockets[0]?.write('x');
  // This checks before the `close` event, which follows a moment later.
  while (!socket.destroyed) await nextTurn();
  expect(pool.take(instance)).toBeUndefined();
});

it("does not report a connect timeout when the gateway's own event loop was blocked", async () => {
  const [pool, instance] = await poolTo((socket) => {
    socket.on('data', () => socket.write(answer));
  });
  const asked = ask(pool, instance);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, limits.connectTimeoutMs + 50);
  expect((await asked).served).toBe(1);
});
