import { AsyncLocalStorage } from 'node:async_hooks';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { dialInProcess, inProcessHostNameOf, MemorySocket, openInProcessPort } from './index.ts';

it('delivers the bytes as they were when they were written, also after the writer has closed', async () => {
  const [writer, reader] = MemorySocket.pair();
  const bytes = Buffer.from('first');
  writer.write(bytes);
  bytes.write('other');
  writer.destroy();

  expect(String(await buffer(reader))).toBe('first');
});

it('holds a writer back until its peer reads', async () => {
  const [writer, reader] = MemorySocket.pair();
  const bytes = randomBytes(100_000);
  let count = 0;
  for (; writer.write(bytes); count++) await setImmediate();
  expect(count).toBeLessThan(10);

  writer.end();
  expect(await buffer(reader)).toHaveLength((count + 1) * bytes.length);
});

it('completes a large write whose reader closes as soon as it has every byte', async () => {
  const [writer, reader] = MemorySocket.pair();
  reader.on('data', () => reader.destroy());
  const written = new Promise((resolve) => writer.write(randomBytes(100_000), resolve));

  expect(await buffer(writer)).toHaveLength(0);
  expect(await written).toBeFalsy();
});

it('lets a writer reuse a large buffer once its write is complete', async () => {
  const [writer, reader] = MemorySocket.pair();
  const bytes = Buffer.alloc(100_000, 'a');
  writer.write(bytes, () => writer.end(bytes.fill('b')));

  expect(String(await buffer(reader))).toBe('a'.repeat(100_000) + 'b'.repeat(100_000));
});

it('resets a writer whose peer has closed, and the peer of a reset', async () => {
  const [writer, closed] = MemorySocket.pair({ allowHalfOpen: true });
  closed.destroy();
  writer.write('unread');
  expect((await once(writer, 'error'))[0].code).toBe('ECONNRESET');

  const [resetting, reader] = MemorySocket.pair();
  resetting.resetAndDestroy();
  await expect(buffer(reader)).rejects.toThrow('ECONNRESET');
});

it("keeps the writer's asynchronous context from the reader", async () => {
  const storage = new AsyncLocalStorage();
  const [writer, reader] = MemorySocket.pair();
  const seen = new Promise((resolve) => reader.on('data', () => resolve(storage.getStore())));

  storage.run('of the writer', () => writer.write('a'));
  expect(await seen).toBeUndefined();
});

it('fills the buffer of onread piece by piece, and not while it is paused', async () => {
  const pieces = [];
  const callback = (length, bytes) => void pieces.push(bytes.toString('latin1', 0, length));
  const [reader, writer] = MemorySocket.pair({ onread: { buffer: Buffer.alloc(2), callback } });
  reader.resume().pause();
  writer.end('abcde');
  await setImmediate();
  expect(pieces).toEqual([]);

  await once(reader.resume(), 'end');
  expect(pieces).toEqual(['ab', 'cd', 'e']);
});

it('refuses a connection that is not accepted, before it reports that it is connected', async () => {
  const local = openInProcessPort((name, socket) => {
    if (name !== 'orders') throw new Error(`${name} is unknown`);
    socket.end('accepted');
  });
  onTestFinished(local.close);
  const dial = (name) => dialInProcess({ host: inProcessHostNameOf(name), port: local.port }, {});

  expect(String(await buffer(dial('orders')))).toBe('accepted');
  await expect(once(dial('mail'), 'connect')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});
