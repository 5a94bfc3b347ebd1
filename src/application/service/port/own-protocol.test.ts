import { afterEach, describe, expect, it } from 'vitest';
import type { Connection } from '../../../foundation/host/index.ts';
import { isPortRefused, type RawConnection } from '../testing/raw-connection.ts';
import { type ServiceUnderTest, startUnderTest } from '../testing/service-under-test.ts';

const magic = new TextEncoder().encode('HOLDTEST');

interface Subject extends ServiceUnderTest {
  /** All text that the service received over its custom protocol. */
  readonly received: () => string;
  readonly taken: Connection[];
  readonly events: string[];
  /** Lets `/slow` respond. */
  readonly release: () => void;
}

let stop: (() => Promise<void>) | undefined;

afterEach(async () => {
  await stop?.();
  stop = undefined;
});

/** Starts a service whose custom protocol echoes its input in upper case. */
async function startSubject(): Promise<Subject> {
  const taken: Connection[] = [];
  const events: string[] = [];
  const gate = Promise.withResolvers<void>();
  let text = '';
  const subject = await startUnderTest({
    http(app, context) {
      app.get('/', () => ({ http: true }));
      app.get('/slow', () => gate.promise);
      context.acceptConnections(magic, (connection) => {
        taken.push(connection);
        return {
          received: (bytes) => {
            text += Buffer.from(bytes).toString();
            connection.write(Buffer.from(Buffer.from(bytes).toString().toUpperCase()));
          },
          ended: () => connection.end(),
          closed: (failure) => events.push(failure?.kind ?? 'closed'),
        };
      });
      app.addHook('onClose', async () => {
        events.push('closing');
        for (const connection of taken) connection.end();
      });
    },
  });
  stop = subject.stop;
  return { ...subject, taken, events, received: () => text, release: gate.resolve };
}

const said = (connection: RawConnection, text: string) =>
  expect.poll(() => connection.unread).toContain(text);

describe('a connection with a custom protocol', () => {
  it('a connection is handed over with all its bytes, including the magic prefix', async () => {
    const { connect, received } = await startSubject();
    const connection = (await connect()).write('HOLDTEST and more');
    await said(connection, 'HOLDTEST AND MORE');
    connection.write(', later');
    await said(connection, ', LATER');
    expect(received()).toBe('HOLDTEST and more, later');
  });

  it('a connection is recognised when its magic prefix arrives byte by byte', async () => {
    const { connect } = await startSubject();
    const connection = await connect();
    for (const letter of 'HOLDTEST') {
      connection.write(letter);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await said(connection, 'HOLDTEST');
  });

  it('a connection does not capture HTTP, even a method that starts like the magic prefix', async () => {
    const { connect } = await startSubject();
    expect((await (await connect()).send('GET', '/').answer()).body).toBe('{"http":true}');
    const head = await (await connect()).send('HEAD', '/').answer({ hasBody: false });
    expect(head.status).toBe(200);
  });

  it('a connection closes cleanly after the client half-closes it', async () => {
    const { connect, events } = await startSubject();
    const connection = (await connect()).write('HOLDTEST');
    await said(connection, 'HOLDTEST');
    connection.socket.end();
    await connection.ended();
    await expect.poll(() => events).toEqual(['closed']);
  });

  it('a connection is subject to injected network faults', async () => {
    const { connect, url, received } = await startSubject();
    const connection = (await connect()).write('HOLDTEST');
    await said(connection, 'HOLDTEST');
    const { port } = connection.socket.address() as { port: number };
    const fault = { kind: 'network', peer: `127.0.0.1:${port}`, drop: true };
    await fetch(url('/_holdfast/faults'), { method: 'POST', body: JSON.stringify(fault) });
    connection.write(' held');
    // This later round trip on the same machine proves that the held bytes would have arrived by now.
    expect((await fetch(url('/'))).status).toBe(200);
    expect(received()).toBe('HOLDTEST');
    await fetch(url('/_holdfast/faults'), { method: 'DELETE' });
    await said(connection, ' HELD');
  });

  it('a connection neither delays a drain nor is cut off by it, and onClose closes it', async () => {
    const { service, connect, events, logged, release } = await startSubject();
    const connection = (await connect()).write('HOLDTEST');
    await said(connection, 'HOLDTEST');
    const http = (await connect()).send('GET', '/slow');
    const drained = service.drain();
    await expect.poll(() => isPortRefused(service.port)).toBe(true);
    connection.write(' still');
    await said(connection, ' STILL');
    expect(events).toEqual([]);
    release();
    await http.ended();
    await connection.ended();
    connection.socket.end();
    await drained;
    await expect.poll(() => events).toEqual(['closing', 'closed']);
    expect(connection.failure).toBeUndefined();
    expect(logged.join('')).not.toContain('cut off');
  });
});

it('a service without a custom protocol responds 400 to its prefix and closes', async () => {
  const subject = await startUnderTest({ http: (app) => void app.get('/', () => ({})) });
  stop = subject.stop;
  const connection = (await subject.connect()).write('HOLDTEST and more');
  expect((await connection.answer()).status).toBe(400);
  await connection.ended();
});
