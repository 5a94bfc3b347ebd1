import type { Instance } from 'holdfast/calls';
import { SocketTrafficCounter } from '../traffic.ts';
import { instanceIndexOf, instanceVersionOf, serviceName } from '../versions.ts';
import { serveWatchers, type WatchRecorder } from '../watching.ts';
import {
  decodeRangeResponse,
  decodeWatchResponse,
  EtcdClient,
  encodePrefixRangeRequest,
  type WatchEvent,
  watchRequest,
} from './wire.ts';

const [address = ''] = process.argv.slice(2);
const traffic = new SocketTrafficCounter();
const prefix = `/${serviceName}/`;

serveWatchers(
  traffic,
  (sight) => void open(sight),
  () => undefined,
);

/** Lists at a revision and then watches from it, as etcd's clients do. */
async function open(sight: WatchRecorder): Promise<void> {
  const client = new EtcdClient(address);
  const { revision, events } = decodeRangeResponse(
    await client.ask('range', encodePrefixRangeRequest(prefix)),
  );
  for (const event of events) note(event, sight);
  const watch = client.stream('watch', (message) => {
    for (const event of decodeWatchResponse(message)) note(event, sight);
  });
  watch(watchRequest(prefix, revision + 1n));
}

function note({ isDelete, key, value }: WatchEvent, sight: WatchRecorder): void {
  const index = instanceIndexOf(key);
  if (isDelete) sight.dropped(index);
  else sight.shows(index, instanceVersionOf(JSON.parse(Buffer.from(value).toString()) as Instance));
}
