import { Cache, InvalidationFeed, InvalidationSource } from 'holdfast/cache';
import type { Listener } from 'holdfast/host';
import { nodeHost } from 'holdfast/host/node';

const published = 10_000;

interface Measured {
  readonly underWay: number;
  readonly perS: number;
  readonly medianUs: number;
  readonly p99Us: number;
  readonly cpuUs: number;
}

/** Measures invalidation latency with one subscribed cache in the same process, over loopback. */
export async function measurePublications(): Promise<string[]> {
  const pair = await startPair();
  const lines = [
    '| in flight | publications/s | median us | p99 us | CPU us, both sides |',
    '|---:|---:|---:|---:|---:|',
  ];
  for (const underWay of [1, 64]) {
    await publishAll(pair.source, underWay);
    const { perS, medianUs, p99Us, cpuUs } = await publishAll(pair.source, underWay);
    const figures = [medianUs, p99Us, cpuUs].map((us) => us.toFixed(0));
    lines.push(`| ${underWay} | ${Math.round(perS).toLocaleString('en')} | ${figures.join(' | ')} |`);
  }
  await pair.close();
  return lines;
}

export const publicationsMethod = [
  `Publications: ${published.toLocaleString('en')} of one key each, after as many to warm up, from`,
  '`publish` to `done`: one cache, which follows over loopback in the same process, has dropped the key.',
];

async function publishAll(source: InvalidationSource, underWay: number): Promise<Measured> {
  const tookUs: number[] = [];
  const cpuBefore = process.cpuUsage();
  const startMs = performance.now();
  const publishNext = async (): Promise<void> => {
    while (tookUs.length < published) {
      const beganMs = performance.now();
      await new Promise<void>((resolve) => source.publish(['Tux'], resolve));
      tookUs.push((performance.now() - beganMs) * 1_000);
    }
  };
  await Promise.all(Array.from({ length: underWay }, publishNext));
  const tookS = (performance.now() - startMs) / 1_000;
  const { user, system } = process.cpuUsage(cpuBefore);
  tookUs.sort((one, other) => one - other);
  const at = (share: number): number => tookUs[Math.floor(tookUs.length * share)] as number;
  return {
    underWay,
    perS: tookUs.length / tookS,
    medianUs: at(0.5),
    p99Us: at(0.99),
    cpuUs: (user + system) / tookUs.length,
  };
}

async function startPair(): Promise<{
  readonly source: InvalidationSource;
  readonly close: () => Promise<void>;
}> {
  const host = nodeHost({ faultsAllowed: false });
  let source: InvalidationSource | undefined;
  const listener = await new Promise<Listener>((resolve, reject) => {
    host.network.listen(
      { host: '127.0.0.1', port: 0 },
      (connection) => (source as InvalidationSource).accept(connection),
      (outcome) => (outcome.ok ? resolve(outcome.listener) : reject(new Error(outcome.failure.message))),
    );
  });
  const address = `127.0.0.1:${listener.address.port}`;
  const made = new InvalidationSource({ host, address, session: 'source' });
  source = made;
  const cache = new Cache<string>({ clock: host.clock, entriesMax: 10 });
  const feed = await new Promise<InvalidationFeed>((resolve) => {
    const starting: InvalidationFeed = new InvalidationFeed({
      ...{ host, cache, address: '127.0.0.1:1', source: address, session: 'feed' },
      observe: ({ type }) => {
        if (type === 'live') resolve(starting);
      },
    });
  });
  const close = async (): Promise<void> => {
    await new Promise<void>((resolve) => feed.close(resolve));
    await new Promise<void>((resolve) => made.close(resolve));
    await new Promise<void>((resolve) => listener.close(resolve));
  };
  return { source: made, close };
}
