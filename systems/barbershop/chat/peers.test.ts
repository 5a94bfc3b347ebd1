import { type DiscoveryView, instanceAt } from 'holdfast/calls';
import { newSqlite } from 'holdfast/database/testing';
import { createSimulation } from 'holdfast/simulator';
import { Meter } from 'holdfast/telemetry';
import { expect, it, onTestFinished, vi } from 'vitest';
import { limits } from './limits.ts';
import { ChatPeerLinks } from './peers.ts';
import { ChatInstances } from './testing/chat-instances.ts';

it('links to the instances that the registry lists later', async () => {
  const watchers: ((view: DiscoveryView) => void)[] = [];
  const chat = await ChatInstances.start(await newSqlite(), { CHAT_ADDRESSES: '' }, undefined, {
    watch(service, listener) {
      if (service === 'chat') watchers.push(listener);
      return () => {};
    },
  });
  onTestFinished(() => chat.stop());
  const instances = chat.services.map(({ address }, index) => instanceAt(`chat-${index}`, address));
  for (const watcher of watchers) watcher({ status: 'known', instances });

  const [anna, ben] = [await chat.authen.join('anna'), await chat.authen.join('ben', 'employee')];
  const { identifier } = await chat.startChat(anna, ben);
  const here = chat.connect(0, `${identifier}?live=1`, anna.headers);
  chat.connect(1, `${identifier}?live=1`, ben.headers);
  // Presence is not stored in the database: it is sent only over the connections between chat instances.
  await expect
    .poll(() => here.heard.findLast(({ user_ids }) => user_ids)?.user_ids)
    .toEqual([anna.id, ben.id]);
});

it('polls for new messages while another instance is unreachable', () => {
  const simulation = createSimulation({ seed: 1 });
  const context = { host: simulation.host('a'), env: {}, meter: new Meter(), acceptConnections() {} };
  const rooms = { catchUp: vi.fn() };
  new ChatPeerLinks({ address: 'a:8210', addresses: ['a:8210', 'b:8210'] }, { rooms }, context);

  simulation.runFor(2.5 * limits.catchUpMs);

  expect(rooms.catchUp).toHaveBeenCalledTimes(2);
});

it('links only to the instances that have its cluster key', () => {
  const simulation = createSimulation({ seed: 1 });
  const clusterKeys = { a: 'the-key', b: 'the-key', c: 'another-key' };
  const addresses = Object.keys(clusterKeys).map((name) => `${name}:8210`);
  const linked = new Set();
  const targets = { rooms: { catchUp() {} }, presence: { up: ({ address }) => linked.add(address) } };

  for (const [name, clusterKey] of Object.entries(clusterKeys)) {
    const host = simulation.host(name);
    const acceptConnections = (_magic, accept) =>
      host.network.listen({ host: name, port: 8210 }, accept, () => {});
    const context = {
      host,
      env: { clusterKey },
      meter: new Meter(),
      log: { warn() {} },
      acceptConnections,
    };
    new ChatPeerLinks({ address: `${name}:8210`, addresses }, targets, context);
  }
  simulation.runFor(2_000);

  expect(linked).toEqual(new Set(['a:8210', 'b:8210']));
});
