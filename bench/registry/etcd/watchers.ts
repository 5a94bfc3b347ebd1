import type { Instance } from 'holdfast/calls';
import { SocketTrafficCounter } from '../traffic.ts';
import { instanceIndexOf, instanceVersionOf, registryBenchServiceName } from '../versions.ts';
import { runRegistryBenchWatchers, type WatcherObservationRecorder } from '../watching.ts';
import {
  decodeEtcdRangeResponse,
  decodeEtcdWatchResponse,
  EtcdClient,
  type EtcdWatchEvent,
  encodeEtcdWatchRequest,
  encodePrefixRangeRequest,
} from './wire.ts';

const [address = ''] = process.argv.slice(2);
const traffic = new SocketTrafficCounter();
const prefix = `/${registryBenchServiceName}/`;

runRegistryBenchWatchers(
  traffic,
  (sight) => void open(sight),
  () => undefined,
);

/** Lists at a revision and then watches from it, as etcd's clients do. */
async function open(sight: WatcherObservationRecorder): Promise<void> {
  const client = new EtcdClient(address);
  const { revision, events } = decodeEtcdRangeResponse(
    await client.ask('range', encodePrefixRangeRequest(prefix)),
  );
  for (const event of events) note(event, sight);
  const watch = client.stream('watch', (message) => {
    for (const event of decodeEtcdWatchResponse(message)) note(event, sight);
  });
  watch(encodeEtcdWatchRequest(prefix, revision + 1n));
}

function note({ isDelete, key, value }: EtcdWatchEvent, sight: WatcherObservationRecorder): void {
  const index = instanceIndexOf(key);
  if (isDelete) sight.dropped(index);
  else sight.shows(index, instanceVersionOf(JSON.parse(Buffer.from(value).toString()) as Instance));
}
