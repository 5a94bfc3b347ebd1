import * as net from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { newIncarnation } from '../../network/registry/index.ts';
import { RegistryClientUnderTest, testInstance } from './testing/client-under-test.ts';
import { RegistryUnderTest, testHost } from './testing/registry-under-test.ts';

const clients: RegistryClientUnderTest[] = [];
const registries: RegistryUnderTest[] = [];

async function startRegistry(
  options: Parameters<typeof RegistryUnderTest.start>[0] = {},
): Promise<RegistryUnderTest> {
  const registry = await RegistryUnderTest.start(options);
  registries.push(registry);
  return registry;
}

function startClient(
  ...args: ConstructorParameters<typeof RegistryClientUnderTest>
): RegistryClientUnderTest {
  const client = new RegistryClientUnderTest(...args);
  clients.push(client);
  return client;
}

afterEach(async () => {
  await Promise.all(clients.splice(0).map(({ client }) => client.close()));
  await Promise.all(registries.splice(0).map((registry) => registry.stop()));
});

const until = (check: () => void): Promise<void> => vi.waitFor(check, { timeout: 60_000, interval: 10 });

describe('registry client', () => {
  it('registers an instance, publishes each state change, and deregisters it', async () => {
    const registry = await startRegistry();
    const watcher = startClient([registry.address]);
    const announcer = startClient([registry.address], { watch: 'other' });
    await until(() => expect(watcher.history).toEqual(['asking', '']));
    const announcement = announcer.client.announce({ ...testInstance('a-1'), state: 'starting' }, 'a');
    await until(() => expect(watcher.shown).toBe('a-1:starting'));
    announcement.setState('ready');
    await until(() => expect(watcher.shown).toBe('a-1'));
    announcement.setState('draining');
    await until(() => expect(watcher.shown).toBe('a-1:draining'));
    const confirmed = await new Promise((resolve) => announcement.withdraw(resolve));
    expect(confirmed).toBe(true);
    await until(() => expect(watcher.shown).toBe(''));
    expect(announcer.eventTypes()).toEqual(expect.arrayContaining(['registered', 'withdrawn']));
  });

  it('shares one stream among watchers of the same service', async () => {
    const registry = await startRegistry();
    const watcher = startClient([registry.address]);
    await until(() => expect(watcher.shown).toBe(''));
    const seen: string[] = [];
    const unwatch = watcher.client.discovery.watch('a', (view) => seen.push(view.status));
    expect(seen).toEqual(['known']);
    await registry.put('a-1');
    await until(() => expect(seen).toEqual(['known', 'known']));
    unwatch();
    await registry.put('a-2');
    await until(() => expect(watcher.shown).toBe('a-1 a-2'));
    expect(seen).toHaveLength(2);
    watcher.unwatch();
    await registry.put('a-3');
    const other = startClient([registry.address]);
    await until(() => expect(other.shown).toBe('a-1 a-2 a-3'));
    expect(watcher.shown).toBe('a-1 a-2');
  });

  it('reports unreachable without a registry, and recovers when one starts', async () => {
    const gone = await startRegistry();
    const { port } = gone;
    await gone.stop();
    const watcher = startClient([gone.address]);
    const announcement = watcher.client.announce(testInstance('a-1'), 'a');
    await until(() => expect(watcher.history).toEqual(['asking', 'unreachable']));
    expect(watcher.views[1]).toMatchObject({
      why: expect.stringMatching(/No registry can be reached at http.*ECONNREFUSED/),
    });
    await startRegistry({ port });
    await until(() => expect(watcher.shown).toBe('a-1'));
    expect(watcher.eventTypes().filter((type) => type === 'announce-failed')).toHaveLength(1);
    await new Promise((resolve) => announcement.withdraw(resolve));
  });

  it('gives up deregistering after one second', async () => {
    const registry = await startRegistry();
    const client = startClient([registry.address]);
    const announcement = client.client.announce(testInstance('a-1'), 'a');
    await until(() => expect(client.shown).toBe('a-1'));
    await registry.stop();
    const withdrawn = new Promise((resolve) => announcement.withdraw(resolve));
    // Timers of one clock fire in the order of their due times, however late the process runs.
    const later = new Promise((resolve) => testHost.clock.setTimer(1_500, () => resolve('still trying')));
    expect(await Promise.race([withdrawn, later])).toBe(false);
  });

  it('reports a rejected cluster key once, with a remedy', async () => {
    const registry = await startRegistry({ key: 'right' });
    const wrong = startClient([registry.address], { key: 'wrong' });
    wrong.client.announce(testInstance('a-1'), 'a');
    wrong.client.announce(testInstance('a-2'), 'a');
    await until(() => expect(wrong.eventTypes()).toContain('key-refused'));
    wrong.client.announce(testInstance('a-4'), 'a');
    const right = startClient([registry.address], { key: 'right' });
    right.client.announce(testInstance('a-3'), 'a');
    await until(() => expect(wrong.shown).toBe('a-3'));
    const refusals = wrong.events.filter(({ type }) => type === 'key-refused');
    expect(refusals).toEqual([
      {
        type: 'key-refused',
        registry: registry.address,
        why: 'start this process with CLUSTER_KEY=$(cat .holdfast/cluster.key)',
      },
    ]);
  });

  it('emits superseded when a newer process registers its id', async () => {
    const registry = await startRegistry();
    const first = startClient([registry.address]);
    first.client.announce({ ...testInstance('a-1', 1111), incarnation: newIncarnation(testHost) }, 'a');
    await until(() => expect(first.shown).toBe('a-1'));
    // Incarnations have a resolution of one millisecond.
    const startMs = testHost.clock.wallMs();
    await until(() => expect(testHost.clock.wallMs()).toBeGreaterThan(startMs + 1));
    const second = startClient([registry.address]);
    second.client.announce(testInstance('a-1', 2222), 'a');
    await until(() => expect(first.eventTypes()).toContain('superseded'));
    const why = expect.stringMatching(/a\/a-1 is registered by a newer process, at 127\.0\.0\.1:2222/);
    expect(first.events.find(({ type }) => type === 'superseded')).toMatchObject({ why });
    expect(second.views.at(-1)).toMatchObject({ instances: [{ port: 2222 }] });
  });

  it.each([
    ['an address without scheme', ['127.0.0.1:8500'], /looks like http:\/\/127/],
    ['no address', [], /at least one/],
  ])('refuses %s', (_, addresses, message) => {
    expect(() => startClient(addresses)).toThrow(message);
  });

  it('rejects invalid names, and any use after close', async () => {
    const registry = await startRegistry();
    const { client } = startClient([registry.address]);
    expect(() => client.discovery.watch('No Name', () => {})).toThrow(/service name "No Name" must be/);
    expect(() => client.announce({ ...testInstance('a-1'), id: 'a/1' }, 'a')).toThrow(
      /instance id "a\/1" must be/,
    );
    await client.close();
    expect(() => client.discovery.watch('b', () => {})).toThrow(/closed/);
  });
});

describe('registry client against a server that is not a registry', () => {
  it.each([
    ['responds with 404', 'HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n', /it responded with 404/],
    ['sends invalid HTTP', 'what?\r\n\r\n', /Expected HTTP|Parse Error|invalid/i],
    [
      'streams a malformed event',
      'HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\n\r\nevent: snapshot\ndata: {\n\n',
      /malformed event/,
    ],
  ])('reports unreachable when the server %s', async (_, answer, why) => {
    const server = net.createServer((socket) => {
      socket.on('error', () => {});
      socket.once('data', () => socket.write(answer));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as net.AddressInfo;
    try {
      const client = startClient([`http://127.0.0.1:${port}`]);
      await until(() => expect(client.shown).toBe('unreachable'));
      expect(client.views.at(-1)).toMatchObject({ why: expect.stringMatching(why) });
    } finally {
      await Promise.all(clients.splice(0).map(({ client }) => client.close()));
      server.close();
    }
  });
});
