// Runs the same tests for each way of distributing the services across processes.

import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { get } from 'node:http';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { freePort } from '../../foundation/ports/index.ts';
import type { TestFolder } from '../testing/harness.ts';
import { createTestAppFolder, sendTestRequest, startServeProcess, withBearerToken } from './testing/app.ts';

const CLUSTER_KEY = 'the-key-of-this-test';

const placements = {
  async 'a process for each service'() {
    const folder = createTestAppFolder('console: false');
    await folder.up([], { CLUSTER_KEY });
    return { folder, url: `http://127.0.0.1:${(await folder.row('gateway')).port}` };
  },

  async 'one process'() {
    const folder = createTestAppFolder();
    return { folder, url: (await startServeProcess(folder, { CLUSTER_KEY })).url };
  },

  async 'one process, and one for a separate service'() {
    const [main, store] = [await freePort(), await freePort()];
    const urls = `url: 'http://127.0.0.1:${main}', separate: { store: 'http://127.0.0.1:${store}' }`;
    const folder = createTestAppFolder(`serve: { ${urls} }`);
    const [{ url }] = await Promise.all([
      startServeProcess(folder, { CLUSTER_KEY, PORT: String(main) }),
      startServeProcess(folder, { CLUSTER_KEY, PORT: String(store) }, ['store']),
    ]);
    return { folder, url };
  },
};

describe.each(Object.entries(placements))('%s', (_name, start) => {
  let folder: TestFolder;
  let url: string;
  beforeAll(async () => {
    ({ folder, url } = await start());
  });
  afterAll(() => folder.close());

  it('copies the input and the output of a call, whichever side changes them afterwards', async () => {
    expect((await sendTestRequest(`${url}/mutate`, { method: 'POST' })).body).toEqual({
      sent: { id: 'n', tags: ['first', 'by the caller'] },
      received: { id: 'n', tags: ['first', 'by the callee', 'by the caller'] },
      kept: { id: 'n', tags: ['first', 'by the callee', 'after the response'] },
    });
  });

  it('passes the deadline, the trace and the user on', async () => {
    const { body: token } = await sendTestRequest(`${url}/accounts/token/ada`);
    const { body } = await sendTestRequest(`${url}/observe`, withBearerToken(token));

    expect(body).toMatchObject({ traceId: body.ownTraceId, user: 'ada' });
    expect(body.leftMs).toBeGreaterThan(0);
    expect(body.leftMs).toBeLessThanOrEqual(1_500);
  });

  it("gives a handler the client's address, and not one that the client claims", async () => {
    const headers = { 'x-forwarded-for': '192.0.2.1', 'x-holdfast-client-address': '192.0.2.1' };
    const [response] = await once(get(`${url}/client`, { headers, localAddress: '127.0.0.9' }), 'response');
    expect(await json(response)).toBe('127.0.0.9');
  });

  it('gives a caller the same errors', async () => {
    expect((await sendTestRequest(`${url}/failure/hang`)).body).toMatch(/^deadline_exceeded/);
    expect((await sendTestRequest(`${url}/failure/invalid`)).body).toMatch(/^invalid_argument/);
    expect((await sendTestRequest(`${url}/failure/crash`)).body).toMatch(/^internal: (?!.*secret)/);

    const refused = await sendTestRequest(`${url}/notes`, { json: { id: 'bad' } });
    expect(refused.body.error).toMatchObject({ reason: 'refused', data: { why: 'It is bad.' } });
  });

  it('runs a keyed call, its event and its job once', async () => {
    for (const id of ['a', 'b', 'a'])
      expect((await sendTestRequest(`${url}/notes`, { json: { id } })).status).toBe(204);
    await expect.poll(async () => (await sendTestRequest(`${url}/seen`)).body).toEqual(['a', 'b']);
  });

  it('demands a token, and refuses it once it is revoked', async () => {
    const { body: token } = await sendTestRequest(`${url}/accounts/token/bob`);
    expect((await sendTestRequest(`${url}/store/mine`)).status).toBe(401);
    expect(await sendTestRequest(`${url}/store/mine`, withBearerToken(token))).toEqual({
      status: 200,
      body: 'bob',
    });

    expect((await sendTestRequest(`${url}/accounts/revoke/bob`, { method: 'POST' })).body).toBe(1);
    expect((await sendTestRequest(`${url}/store/mine`, withBearerToken(token))).status).toBe(401);
  });

  it('keeps internal operations and endpoints from outside clients, even from one with the key', async () => {
    const headers = { 'x-holdfast-key': CLUSTER_KEY };
    expect((await sendTestRequest(`${url}/accounts/internal`, { headers })).status).toBe(401);
    expect((await sendTestRequest(`${url}/accounts/_holdfast/settings`, { headers })).status).toBe(404);
    expect((await sendTestRequest(`${url}/store/count`, { headers, method: 'POST' })).status).toBe(404);
  });

  it('streams a large upload and a large download whole', async () => {
    const bytes = randomBytes(8_000_000);
    const uploaded = await sendTestRequest(`${url}/file`, { method: 'PUT', body: bytes });
    expect(uploaded.body).toBe(createHash('sha256').update(bytes).digest('hex'));

    const downloaded = Buffer.from(await (await fetch(`${url}/file`)).arrayBuffer());
    expect(downloaded.equals(Buffer.alloc(5_000_000, 'holdfast'))).toBe(true);
  });

  it('wakes a stream with a notification', async () => {
    const reader = (await fetch(`${url}/bell`)).body.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    while (!text.includes('data: 0')) text += (await reader.read()).value;

    await sendTestRequest(`${url}/bell`, { method: 'POST' });
    while (!text.includes('data: 1')) text += (await reader.read()).value;
    await reader.cancel();
  });

  it('carries a WebSocket', async () => {
    const socket = new WebSocket(`${url}/accounts/echo`);
    await once(socket, 'open');
    const message = randomBytes(300_000);
    socket.send(message);

    const [echoed] = await once(socket, 'message');
    expect(echoed.equals(message)).toBe(true);
    socket.close();
  });
});
