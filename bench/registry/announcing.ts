import { must } from 'holdfast/std';
import {
  handleLoadGeneratorCommands,
  type InstanceReregistrationTime,
  nowUs,
  type TimestampedInstanceVersion,
} from './messages.ts';
import type { SocketTrafficCounter } from './traffic.ts';
import { initialInstanceVersion } from './versions.ts';

/** One instance with its own registry client, as in a service process. */
export interface RegistryBenchInstance {
  /** Resolves when the registry lists the instance. */
  start(version: number): Promise<void>;
  change(version: number): void;
  /** See `InstanceReregistrationTime`. */
  readonly listedUs: number | undefined;
}

/**
 * Runs self-registering instances as the benchmark's main process directs over IPC, and records what they
 * registered.
 */
export function runRegistryBenchInstances(
  traffic: SocketTrafficCounter,
  create: (index: number) => RegistryBenchInstance,
): void {
  const announcers = new Map<number, { readonly announcer: RegistryBenchInstance; version: number }>();
  const made: TimestampedInstanceVersion[] = [];
  const note = (index: number, version: number): void => {
    made.push({ index, version, atUs: nowUs() });
  };

  handleLoadGeneratorCommands(async (order) => {
    switch (order.type) {
      case 'announce': {
        const { first, count } = order;
        const starts = Array.from({ length: count }, (_, offset) => {
          const index = first + offset;
          const announcer = create(index);
          const version = initialInstanceVersion(index);
          announcers.set(index, { announcer, version });
          note(index, version);
          return announcer.start(version);
        });
        await Promise.all(starts);
        return;
      }
      case 'change': {
        const each = must(announcers.get(order.index), 'an instance of this process');
        each.version += 1;
        note(order.index, each.version);
        each.announcer.change(each.version);
        return;
      }
      case 'traffic':
        return traffic.read();
      case 'made':
        return made;
      case 'listed':
        return [...announcers].map(
          ([index, { announcer }]): InstanceReregistrationTime => ({ index, atUs: announcer.listedUs }),
        );
      default:
        throw new Error(`An announcing process does not ${order.type}.`);
    }
  });
}
