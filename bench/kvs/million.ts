import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { measureStorageFootprint, type StorageFootprintPerKey } from './footprint.ts';
import { measureStoreRestartTimes, type StoreRestartTimes } from './recovery.ts';
import { prepareStoreBenchEnvironment, type StoreBenchEnvironment } from './setting.ts';
import { startEtcd } from './stores/etcd.ts';
import { startKvs } from './stores/kvs.ts';
import { startRedis } from './stores/redis.ts';
import type { StoreServerCluster } from './stores/store.ts';
import type { StoreLoadTarget } from './wire.ts';

const keys = 1_000_000;
const knownKey = 'key-500000';

type Figures = StorageFootprintPerKey & StoreRestartTimes & { readonly memoryAfterStartBytes: number };

/** A million keys: what each costs in memory and on disk, and how long a killed server takes to come back. */
export async function benchKvsMillionKeys(): Promise<void> {
  const setting = prepareStoreBenchEnvironment();
  const figures = new Map<string, Figures>();
  const candidates: Readonly<Record<string, [typeof startKvs, StoreLoadTarget['protocol']]>> = {
    kvs: [startKvs, 'kvs'],
    etcd: [startEtcd, 'etcd-grpc'],
    Redis: [startRedis, 'redis'],
  };
  for (const [name, [start, protocol]] of Object.entries(candidates)) {
    const measured = await measureOne(setting, start, protocol);
    console.log(`${name.padEnd(8)} back after ${measured.oneMs.toFixed(0)} ms`);
    figures.set(name, measured);
  }
  write(figures, setting.describe());
}

/** Measures one store at a time, because three with a million keys each would need too much memory. */
async function measureOne(
  { folder }: StoreBenchEnvironment,
  start: (folder: string) => Promise<StoreServerCluster>,
  protocol: StoreLoadTarget['protocol'],
): Promise<Figures> {
  const store = await start(folder);
  try {
    const empty = store.memoryMib()[0] as number;
    const footprint = await measureStorageFootprint(store, { protocol, addresses: store.addresses }, keys);
    const recovery = await measureStoreRestartTimes(store, knownKey);
    const memoryAfterStartBytes = (((store.memoryMib()[0] as number) - empty) * 2 ** 20) / keys;
    return { ...footprint, ...recovery, memoryAfterStartBytes };
  } finally {
    await store.stop();
  }
}

function write(figures: ReadonlyMap<string, Figures>, setting: readonly string[]): void {
  const ours = figures.get('kvs') as Figures;
  writeBenchmarkReport('kvs-million', [
    { title: `${keys.toLocaleString('en')} keys with values of 100 bytes`, lines: tableOf(figures) },
    {
      title: 'Summary',
      lines: [
        formatFigure(
          `from the start of a replica after kill -9 to its first response`,
          `${ours.oneMs.toFixed(0)} ms alone, ${ours.allMs.toFixed(0)} ms all three at once`,
        ),
      ],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- kvs-million`. Three kvs replicas, three etcd members and one Redis that',
        'acknowledges a write once it is on disk run one store at a time, with their defaults. A Node',
        'client writes each key once with 256 requests in flight (kvs over HTTP without `copies`, etcd',
        "over gRPC); the client may limit the fill rate. After 5 s, each server's resident memory and",
        "allocated disk blocks are read. The table shows the median server, less an empty server's usage.",
        'Memory after the fill includes uncollected garbage; memory after the start is the same data in',
        'a new process. The last server is then killed with -9 and restarted. Recovery time runs from its',
        'start until a read, polled every 10 ms, returns the earlier value. Then all servers are killed',
        "and restarted at once, and the slowest counts. etcd's read is serializable, so it needs no",
        'leader. The machine stays up, so the data is in the page cache.',
        ...setting,
      ],
    },
  ]);
}

function tableOf(figures: ReadonlyMap<string, Figures>): readonly string[] {
  const head = [
    'fill, keys/s',
    'memory, bytes/key',
    'after the start, bytes/key',
    'disk, bytes/key',
    'one back after, ms',
    'all back after, ms',
  ];
  const lines = [`| | ${head.join(' | ')} |`, `|---|${'---:|'.repeat(head.length)}`];
  for (const [name, each] of figures) {
    const { fillPerS, memoryBytes, memoryAfterStartBytes, diskBytes, oneMs, allMs } = each;
    const cells = [fillPerS, memoryBytes, memoryAfterStartBytes, diskBytes, oneMs, allMs];
    lines.push(`| ${name} | ${cells.map((cell) => Math.round(cell).toLocaleString('en')).join(' | ')} |`);
  }
  return lines;
}
