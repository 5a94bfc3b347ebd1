import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { defineService, startService } from '../index.ts';
import { messageStreamPath, watchedFileVariable } from './message-route.ts';

const key = 'a-key-of-the-cluster';
const headers = { 'x-holdfast-key': key };
const note = { type: 'note', text: 'starts' } as const;

async function start(faultsAllowed, variables = {}) {
  const host = nodeHost({ faultsAllowed });
  const definition = defineService({
    name: 'toys',
    upstreams: ['toys'],
    addresses: () => ({ toys: `http://127.0.0.1:${variables.PEER_PORT ?? 1}` }),
    http(app, { calls }) {
      host.messages?.add(note);
      app.post('/toys/:name', () => ({ price: 'secret-response' }));
      app.get('/call', async () => {
        const path = '/toys/secret-name?token=secret-query';
        const options = { method: 'POST', path, json: 'secret-body', headers: { cookie: 'secret-header' } };
        return (await calls.request('toys', options)).status;
      });
    },
  });
  const env = { HOLDFAST_REGISTRY: 'none', CLUSTER_KEY: key, LOG_LEVEL: 'silent', ...variables };
  const service = await startService(definition, { host, env });
  onTestFinished(() => service.drain(0));
  return { host, service };
}

async function watch({ address }) {
  const left = new AbortController();
  const { body } = await fetch(address + messageStreamPath, { headers, signal: left.signal });
  const lines = [];
  const states = [];
  createInterface(Readable.from(body))
    .on('line', (text) => {
      const line = JSON.parse(text);
      (line.type === 'state' ? states : lines).push(line);
    })
    .on('error', () => {});
  return { lines, states, leave: () => left.abort() };
}

it('does not exist where faults are not allowed, and needs the key elsewhere', async () => {
  const production = await start(false);
  const development = await start(true);

  expect(production.host.messages).toBeUndefined();
  expect((await fetch(production.service.address + messageStreamPath, { headers })).status).toBe(404);
  expect((await fetch(development.service.address + messageStreamPath)).ok).toBe(false);
});

it('is on only while it is watched', async () => {
  const { host, service } = await start(true, { [watchedFileVariable]: `${import.meta.filename}.absent` });
  expect(host.messages.isOn).toBe(false);

  const { lines, leave } = await watch(service);
  expect(host.messages.isOn).toBe(true);
  await expect.poll(() => lines).toMatchObject([{ type: 'begun', isFromStart: false }]);
  leave();
  await expect.poll(() => host.messages.isOn).toBe(false);
});

it('has the first messages of a process that starts while a page is open, and marks its end', async () => {
  const { service } = await start(true, { [watchedFileVariable]: import.meta.filename });
  const { lines } = await watch(service);
  await service.drain();

  await expect
    .poll(() => lines)
    .toMatchObject([{ type: 'begun', isFromStart: true }, note, { type: 'ended' }]);
});

it('reports both ends of a call under one id, and nothing that the call carries', async () => {
  const receiver = await start(true);
  const caller = await start(true, { PEER_PORT: String(receiver.service.port) });
  const sent = await watch(caller.service);
  const received = await watch(receiver.service);

  await fetch(`${caller.service.address}/call`);
  await expect.poll(() => [sent.lines.length, received.lines.length]).toEqual([3, 4]);

  const { id } = sent.lines[1];
  expect(sent.lines.slice(1)).toMatchObject([{ type: 'sent' }, { type: 'received', id: `${id}/response` }]);
  expect(received.lines.slice(1)).toMatchObject([
    { type: 'received', id },
    { type: 'routed', id, route: '/toys/:name' },
    { type: 'sent', id: `${id}/response` },
  ]);
  expect(JSON.stringify([sent.lines, received.lines])).not.toMatch(/secret|a-key/);
});

it('reports a change of state that no message accompanies', async () => {
  const { host, service } = await start(true);
  let count = 0;
  host.messages.track('count', () => count);
  const { states } = await watch(service);

  count = 1;
  const counts = () => states.filter(({ topic }) => topic === 'count').map(({ state }) => state);
  await expect.poll(counts).toEqual([0, 1]);
});

it('ends the stream of a reader that falls behind', async () => {
  const { host, service } = await start(true);
  const { lines } = await watch(service);

  for (let count = 0; count < 100_000 && host.messages.isOn; count++) host.messages.add(note);
  expect(host.messages.isOn).toBe(false);
  await expect.poll(() => lines.at(-1)?.type).toBe('ended');
});
