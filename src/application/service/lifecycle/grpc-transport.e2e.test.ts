import { once } from 'node:events';
import { connect } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { startService } from '../index.ts';

const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

/** Starts a proxy whose gRPC half finishes loading when the test says so. */
async function stage() {
  const loading = Promise.withResolvers();
  const forwardGrpc = vi.fn(async () => {
    await loading.promise;
    return (call) => call.endWith({ 'grpc-status': '0' });
  });
  const service = await startService(
    { name: 'proxy', forwardGrpc },
    { host: nodeHost({ faultsAllowed: false }), env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' } },
  );
  onTestFinished(() => service.drain(100));

  const isLoading = () => expect.poll(() => forwardGrpc).toHaveBeenCalled();
  return { service, forwardGrpc, loading, isLoading };
}

async function statusOfCall({ address }) {
  const session = connect(address).on('error', () => {});
  const call = session.request({
    ':method': 'POST',
    ':path': '/a.B/C',
    'content-type': 'application/grpc',
  });
  try {
    const [headers] = await once(call.end(), 'response');
    return headers['grpc-status'];
  } finally {
    session.destroy();
  }
}

it('a proxy loads gRPC once, for its first HTTP/2 connections, and serves them', async () => {
  const { service, forwardGrpc, loading, isLoading } = await stage();
  expect((await fetch(`${service.address}/ready`)).status).toBe(200);
  expect(forwardGrpc).not.toHaveBeenCalled();

  const calls = [statusOfCall(service), statusOfCall(service)];
  await isLoading();
  loading.resolve();
  expect(await Promise.all(calls)).toEqual(['0', '0']);
  expect(await statusOfCall(service)).toBe('0');
  expect(forwardGrpc).toHaveBeenCalledOnce();
});

it('a drain waits for a call whose connection arrived while gRPC was loading', async () => {
  const { service, loading, isLoading } = await stage();
  const call = statusOfCall(service);
  await isLoading();

  const drained = service.drain();
  await expect.poll(() => fetch(`${service.address}/ready`).catch(() => 'closed')).toBe('closed');
  loading.resolve();
  expect(await call).toBe('0');
  await drained;
});

it('a connection that is reset while gRPC is loading disturbs no other', async () => {
  const { service, loading, isLoading } = await stage();
  const socket = connectTcp(service.port, '127.0.0.1');
  socket.write(preface);
  await isLoading();
  await once(socket.resetAndDestroy(), 'close');
  expect((await fetch(`${service.address}/ready`)).status).toBe(200);

  loading.resolve();
  expect(await statusOfCall(service)).toBe('0');
});

it('closes the connection if gRPC cannot be loaded, and tries again for the next', async () => {
  const { service, forwardGrpc, loading, isLoading } = await stage();
  const socket = connectTcp(service.port, '127.0.0.1').resume();
  socket.write(preface);
  await isLoading();

  loading.reject(new Error('no such file'));
  await once(socket, 'close');
  expect((await fetch(`${service.address}/ready`)).status).toBe(200);

  forwardGrpc.mockResolvedValue((call) => call.endWith({ 'grpc-status': '0' }));
  expect(await statusOfCall(service)).toBe('0');
});
