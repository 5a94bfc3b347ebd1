import { describe, expect, it } from 'vitest';
import type { RunningService } from '../../../application/service/index.ts';
import type { RawConnection, RawResponse } from '../../../application/service/testing/index.ts';
import type { RouteTerms } from '../../../operations/topology/index.ts';
import { client, gatewayTo, rawInstance } from '../testing/stage.ts';

const upgrade = ['Connection: Upgrade', 'Upgrade: websocket'];

/** Switches whoever asks for that, and never answers anything else. Keeps what it hears. */
async function switching(): Promise<{ port: number; heard: string[] }> {
  const heard: string[] = [];
  const { port } = await rawInstance((socket) => {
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
  const connection = await client(service);
  const answer = await connection.send('GET', path, [...upgrade, ...fields]).answer();
  return { connection, answer };
}

describe('who asks for a WebSocket', () => {
  it.each<readonly [string, RouteTerms, readonly string[], number]>([
    ['must say who they are', { auth: 'required' }, [], 401],
    ['may bring no more than others', { bodyBytesMax: 9 }, ['Content-Length: 10'], 413],
  ])('%s', async (_, defaults, fields, status) => {
    const { port, heard } = await switching();
    const service = await gatewayTo(port, { defaults });
    const { answer } = await ask(service, '/up/chat', fields);
    expect([answer.status, heard]).toEqual([status, []]);
  });

  it('may ask as often as others', async () => {
    const { port, heard } = await switching();
    const service = await gatewayTo(port, { defaults: { rateLimit: { perS: 0.01, burst: 1 } } });
    expect((await ask(service, '/up/chat')).answer.status).toBe(101);
    expect((await ask(service, '/up/chat')).answer.status).toBe(429);
    expect(heard).toHaveLength(1);
  });

  it('waits no longer than others', async () => {
    const { port } = await switching();
    const service = await gatewayTo(port, { defaults: { timeoutMs: 100 } });
    expect((await ask(service, '/up/silence')).answer.status).toBe(504);
    const { connection, answer } = await ask(service, '/up/chat');
    expect(answer.status).toBe(101);
    // What stands may last: a second request for its time shows that this is over.
    expect((await ask(service, '/up/silence')).answer.status).toBe(504);
    expect(connection.isEnded).toBe(false);
  });

  it('needs room at the service until it stands', async () => {
    const { port, heard } = await switching();
    const services = { up: { inFlightMax: 1, queueLengthMax: 0 } };
    const service = await gatewayTo(port, { services });
    for (const _ of 'ab') expect((await ask(service, '/up/chat')).answer.status).toBe(101);
    const waiting = await client(service);
    waiting.send('GET', '/up/silence');
    await expect.poll(() => heard).toHaveLength(3);
    expect((await ask(service, '/up/chat')).answer.status).toBe(503);
    expect(heard).toHaveLength(3);
  });
});
