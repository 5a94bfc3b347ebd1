import type { Instance } from 'holdfast/calls';
import { nodeHost } from 'holdfast/host/node';
import { createRegistryClient } from 'holdfast/registry';
import { nowUs } from '../messages.ts';
import { SocketTrafficCounter } from '../traffic.ts';
import { instanceIndexOf, instanceVersionOf, registryBenchServiceName } from '../versions.ts';
import { runRegistryBenchWatchers, type WatcherObservationRecorder } from '../watching.ts';
import { WatchRevisionChecker } from './stream-check.ts';

const [address = '', key] = process.argv.slice(2);
const host = nodeHost({ faultsAllowed: false });
const traffic = new SocketTrafficCounter();
const check = new WatchRevisionChecker();

runRegistryBenchWatchers(traffic, open, () => check.read());

function open(sight: WatcherObservationRecorder): void {
  const client = createRegistryClient({
    ...{ host, registries: [address], key },
    observe: ({ type }) => {
      if (type === 'watch-opened') sight.openedUs = nowUs();
    },
  });
  let last: readonly Instance[] | undefined;
  client.discovery.watch(registryBenchServiceName, (view) => {
    if (view.status !== 'known') return;
    const noted = compare(last ?? [], view.instances, sight);
    if (last !== undefined && noted === 0) sight.equalViews += 1;
    last = view.instances;
  });
}

/** Records the differences between two views, both sorted by id. */
function compare(
  before: readonly Instance[],
  after: readonly Instance[],
  sight: WatcherObservationRecorder,
): number {
  let noted = 0;
  let at = 0;
  for (const instance of after) {
    for (; (before[at]?.id ?? instance.id) < instance.id; at++) {
      sight.dropped(instanceIndexOf((before[at] as Instance).id));
      noted += 1;
    }
    const old = before[at]?.id === instance.id ? before[at++] : undefined;
    if (old === instance || (old !== undefined && instanceVersionOf(old) === instanceVersionOf(instance)))
      continue;
    sight.shows(instanceIndexOf(instance.id), instanceVersionOf(instance));
    noted += 1;
  }
  for (const { id } of before.slice(at)) {
    sight.dropped(instanceIndexOf(id));
    noted += 1;
  }
  return noted;
}
