import { afterEach, expect, it } from 'vitest';
import { untilReal } from '../../foundation/host/acceptance/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { Cache, type Changed, InvalidationFeed, InvalidationSource } from './index.ts';

const closing: ((done: () => void) => void)[] = [];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await new Promise<void>((resolve) => close(resolve));
});

/** A source that listens on a free port. */
function startSource(
  clusterKey: string,
): Promise<{ readonly source: InvalidationSource; readonly address: string }> {
  const host = nodeHost({ faultsAllowed: false });
  return new Promise((resolve, reject) => {
    let source: InvalidationSource | undefined;
    host.network.listen(
      { host: '127.0.0.1', port: 0 },
      (connection) => (source as InvalidationSource).accept(connection),
      (outcome) => {
        if (!outcome.ok) {
          reject(new Error(outcome.failure.message));
          return;
        }
        const { listener } = outcome;
        const address = `127.0.0.1:${listener.address.port}`;
        const made = new InvalidationSource({ host, address, session: 'source', clusterKey });
        source = made;
        closing.push(
          (done) => listener.close(done),
          (done) => made.close(done),
        );
        resolve({ source: made, address });
      },
    );
  });
}

it('invalidates cache entries over real TCP connections', async () => {
  const { source, address } = await startSource('the key');
  const host = nodeHost({ faultsAllowed: false });
  const cache = new Cache<string>({ clock: host.clock, entriesMax: 10 });
  const changed: Changed[] = [];
  const feed = new InvalidationFeed({
    ...{ host, cache, address: '127.0.0.1:1', source: address, session: 'feed', clusterKey: 'the key' },
    onInvalidated: (keys) => changed.push(keys),
  });
  closing.push((done) => feed.close(done));
  await untilReal(() => feed.isLive, 'the feed is live');
  let value = 'old';
  const read = (): Promise<string | undefined> => cache.read('Tux', async () => value);
  for (const next of ['new', 'newer', 'newest']) {
    await read();
    value = next;
    await new Promise<void>((resolve) => source.publish(['Tux', 'Gnu'], resolve));
    expect(await read()).toBe(next);
    expect(await read()).toBe(next);
  }
  expect(changed).toEqual(['all', ['Tux', 'Gnu'], ['Tux', 'Gnu'], ['Tux', 'Gnu']]);
  expect(cache.statistics).toMatchObject({ hits: 5, misses: 4 });
});
