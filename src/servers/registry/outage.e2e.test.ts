import { afterAll, describe, expect, it, vi } from 'vitest';
import { RegistryClientUnderTest, testInstance } from './testing/client-under-test.ts';
import { RegistryUnderTest } from './testing/registry-under-test.ts';

const clients: RegistryClientUnderTest[] = [];

function startClient(
  ...args: ConstructorParameters<typeof RegistryClientUnderTest>
): RegistryClientUnderTest {
  const client = new RegistryClientUnderTest(...args);
  clients.push(client);
  return client;
}

// The clients are closed after all tests, because the tests run concurrently.
afterAll(async () => {
  await Promise.all(clients.splice(0).map(({ client }) => client.close()));
});

const until = (check: () => void | Promise<void>): Promise<void> =>
  vi.waitFor(check, { timeout: 60_000, interval: 10 });

async function listed(registry: RegistryUnderTest): Promise<readonly string[]> {
  const { body } = await registry.ask('GET', '/v1/services/a');
  return body.instances.map(({ id }: { id: string }) => id).sort();
}

describe('a registry outage', { concurrent: true }, () => {
  it("does not change a watcher's view when the registry restarts empty", async () => {
    const first = await RegistryUnderTest.start();
    for (const id of ['a-1', 'a-2']) {
      startClient([first.address], { watch: 'other' }).client.announce(testInstance(id), 'a');
    }
    const watcher = startClient([first.address]);
    await until(() => expect(watcher.shown).toBe('a-1 a-2'));
    const changesBefore = watcher.views.length;
    await first.stop();
    await until(() => expect(watcher.eventTypes()).toContain('watch-lost'));
    const second = await RegistryUnderTest.start({ port: first.port });
    await until(async () => expect(await listed(second)).toEqual(['a-1', 'a-2']));
    // Waits for the end of the restarted registry's warm-up period, after which clients drop the instances
    // that have not registered again.
    await until(async () => expect((await second.ask('GET', '/v1/services')).body.warming).toBe(false));
    expect(watcher.history.slice(changesBefore)).toEqual([]);
    // The watch stream still delivers changes.
    await second.put('a-3');
    await until(() => expect(watcher.shown).toBe('a-1 a-2 a-3'));
    await second.stop();
  });

  it('drops an instance that died during it, once the new registry has warmed up', async () => {
    const first = await RegistryUnderTest.start();
    const [dying, living] = ['a-1', 'a-2'].map((id) => {
      const owner = startClient([first.address], { watch: 'other' });
      owner.client.announce(testInstance(id), 'a');
      return owner;
    });
    const watcher = startClient([first.address]);
    await until(() => expect(watcher.shown).toBe('a-1 a-2'));
    await first.stop();
    await dying?.client.close();
    const second = await RegistryUnderTest.start({ port: first.port, warmingMs: 1000 });
    await until(() => expect(watcher.shown).toBe('a-2'));
    expect(watcher.history.slice(-2)).toEqual(['a-1 a-2', 'a-2']);
    expect(living?.eventTypes()).not.toContain('superseded');
    await second.stop();
  });

  it('makes clients fail over to a second registry', async () => {
    const first = await RegistryUnderTest.start();
    const second = await RegistryUnderTest.start();
    const both = [first.address, second.address];
    const owner = startClient(both, { watch: 'other' });
    owner.client.announce(testInstance('a-1'), 'a');
    const watcher = startClient(both);
    await until(() => expect(watcher.shown).toBe('a-1'));
    await until(async () =>
      expect([await listed(first), await listed(second)]).toEqual([['a-1'], ['a-1']]),
    );
    const before = watcher.views.length;
    await first.stop();
    await second.put('a-2');
    await until(() => expect(watcher.shown).toBe('a-1 a-2'));
    expect(watcher.history.slice(before)).toEqual(['a-1 a-2']);
    await second.stop();
  });
});

describe('a hundred watchers', { concurrent: true }, () => {
  it('every watcher sees each change, and reconnects after a registry restart', async () => {
    const first = await RegistryUnderTest.start();
    const watchers = Array.from({ length: 100 }, () => startClient([first.address]));
    await until(() => expect(watchers.every(({ shown }) => shown === '')).toBe(true));
    for (const id of ['a-1', 'a-2', 'a-3']) await first.put(id, { leaseMs: 60_000 });
    await until(() => expect(watchers.every(({ shown }) => shown === 'a-1 a-2 a-3')).toBe(true));
    await first.remove('a-2');
    await until(() => expect(watchers.every(({ shown }) => shown === 'a-1 a-3')).toBe(true));
    await first.stop();
    const second = await RegistryUnderTest.start({ port: first.port });
    await second.put('a-9', { leaseMs: 60_000 });
    await until(() => expect(watchers.every(({ shown }) => shown === 'a-1 a-3 a-9')).toBe(true));
    await second.stop();
  });
});
