import { describe, expect, it } from 'vitest';
import type { RunningService } from '../../../application/service/index.ts';
import type { RawConnection, RawResponse } from '../../../application/service/testing/index.ts';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import type { RouteTerms } from '../../../operations/topology/index.ts';
import { connectRawClient, startGatewayForUpstreamPort, startRawTcpUpstream } from '../testing/stage.ts';

const upgrade = ['Connection: Upgrade', 'Upgrade: websocket'];

/** Starts an instance that upgrades /chat, never responds to other paths, and records all input. */
async function switching(): Promise<{ port: number; heard: string[] }> {
  const heard: string[] = [];
  const { port } = await startRawTcpUpstream((socket) => {
    socket.on('data', (bytes) => {
      heard.push(String(bytes));
      if (!String(bytes).startsWith('GET /chat ')) return;
      socket.write(`HTTP/1.1 101 Switching Protocols\r\n${upgrade.join('\r\n')}\r\n\r\n`);
    });
  });
  return { port, heard };
}

async function ask(
  service: RunningService,
  path: string,
  fields: readonly string[] = [],
): Promise<{ connection: RawConnection; answer: RawResponse }> {
  const connection = await connectRawClient(service);
  const answer = await connection.send('GET', path, [...upgrade, ...fields]).answer();
  return { connection, answer };
}

describe('route rules for a WebSocket handshake', () => {
  it.each<readonly [string, RouteTerms, readonly string[], number]>([
    ['requires a token on an authenticated route', { auth: 'required' }, [], 401],
    ['applies the body limit to handshakes', { bodyBytesMax: 9 }, ['Content-Length: 10'], 413],
  ])('%s', async (_, defaults, fields, status) => {
    const { port, heard } = await switching();
    const service = await startGatewayForUpstreamPort(port, { defaults });
    const { answer } = await ask(service, '/up/chat', fields);
    expect([answer.status, heard]).toEqual([status, []]);
  });

  it('applies the rate limit to handshakes', async () => {
    const { port, heard } = await switching();
    const service = await startGatewayForUpstreamPort(port, {
      defaults: { rateLimit: { perS: 0.01, burst: 1 } },
    });
    expect((await ask(service, '/up/chat')).answer.status).toBe(101);
    expect((await ask(service, '/up/chat')).answer.status).toBe(429);
    expect(heard).toHaveLength(1);
  });

  it('applies the timeout to the handshake, but not to the open WebSocket', async () => {
    const { port } = await switching();
    const service = await startGatewayForUpstreamPort(port, {
      defaults: { timeoutMs: 100 },
      host: steadyHost(),
    });
    expect((await ask(service, '/up/silence')).answer.status).toBe(504);
    const { connection, answer } = await ask(service, '/up/chat');
    expect(answer.status).toBe(101);
    // The timeout of a second request proves that the open WebSocket has outlived the route's timeout.
    expect((await ask(service, '/up/silence')).answer.status).toBe(504);
    expect(connection.isEnded).toBe(false);
  });

  it('counts a handshake against the in-flight limit only until it completes', async () => {
    const { port, heard } = await switching();
    const services = { up: { inFlightMax: 1, queueLengthMax: 0 } };
    const service = await startGatewayForUpstreamPort(port, { services });
    for (const _ of 'ab') expect((await ask(service, '/up/chat')).answer.status).toBe(101);
    const waiting = await connectRawClient(service);
    waiting.send('GET', '/up/silence');
    await expect.poll(() => heard).toHaveLength(3);
    expect((await ask(service, '/up/chat')).answer.status).toBe(503);
    expect(heard).toHaveLength(3);
  });
});
