import {
  handleLoadGeneratorCommands,
  nowUs,
  type TimestampedInstanceVersion,
  type WatcherObservations,
  type WatchRevisionCounts,
} from './messages.ts';
import type { SocketTrafficCounter } from './traffic.ts';
import { lastVersionOfIncarnation } from './versions.ts';

/** Records one watcher's observations. */
export class WatcherObservationRecorder {
  readonly #moments: TimestampedInstanceVersion[] = [];
  readonly #list = new Map<number, number>();
  readonly #instancesMin: number;
  readonly #complete = Promise.withResolvers<void>();
  equalViews = 0;
  openedUs = 0;

  constructor(instancesMin: number) {
    this.#instancesMin = instancesMin;
  }

  /** Resolves when the watcher knows the expected initial number of instances. */
  get complete(): Promise<void> {
    return this.#complete.promise;
  }

  shows(index: number, version: number): void {
    this.#list.set(index, version);
    this.#moments.push({ index, version, atUs: nowUs() });
    if (this.#list.size === this.#instancesMin) this.#complete.resolve();
  }

  dropped(index: number): void {
    const last = this.#list.get(index) ?? 0;
    this.#list.delete(index);
    this.#moments.push({ index, version: lastVersionOfIncarnation(last), atUs: nowUs() });
  }

  read(): WatcherObservations {
    const { openedUs, equalViews } = this;
    return { moments: this.#moments, openedUs, equalViews, list: [...this.#list] };
  }
}

/**
 * Opens watchers as the benchmark's main process directs over IPC. Each has its own client, as in a service
 * process.
 */
export function runRegistryBenchWatchers(
  traffic: SocketTrafficCounter,
  open: (sight: WatcherObservationRecorder) => void,
  streams: () => WatchRevisionCounts | undefined,
): void {
  const sights: WatcherObservationRecorder[] = [];
  handleLoadGeneratorCommands(async (order) => {
    switch (order.type) {
      case 'watch': {
        const added = Array.from(
          { length: order.count },
          () => new WatcherObservationRecorder(order.instances),
        );
        sights.push(...added);
        for (const sight of added) open(sight);
        await Promise.all(added.map(({ complete }) => complete));
        return;
      }
      case 'traffic':
        return traffic.read();
      case 'seen':
        return { watchers: sights.map((sight) => sight.read()), streams: streams() };
      default:
        throw new Error(`A watching process does not ${order.type}.`);
    }
  });
}
