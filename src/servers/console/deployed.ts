import type { Clock } from '../../foundation/host/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import {
  type ClusterAddresses,
  type ProcessList,
  type RunningSystemList,
  registeredProcesses,
} from '../../operations/control/index.ts';
import { limits } from './limits.ts';
import type { ConsoleBackend } from './platform.ts';

export const consoleReadOnlyMessage =
  'This console is read-only: Compose or Kubernetes runs the processes it shows.';

type Listing = Pick<ProcessList, 'processes' | 'events'>;

/**
 * The console's backend for a deployment without `holdfast up`. It lists processes from the registry, and is
 * read-only.
 */
export function readOnlyConsoleBackend(place: ClusterAddresses, clock: Clock): ConsoleBackend {
  const refuse = () => Promise.reject(new HoldfastError('permission_denied', consoleReadOnlyMessage));
  let last: { readonly atMs: number; readonly listing: Promise<Listing> } | undefined;
  return {
    processes() {
      const atMs = clock.nowMs();
      if (last === undefined || atMs - last.atMs >= limits.metricsPeriodMs) {
        const listing = registeredProcesses(place).then((processes) => ({ processes, events: [] }));
        last = { atMs, listing };
      }
      return last.listing;
    },
    systems: async (): Promise<RunningSystemList> => ({ systems: [], refusal: consoleReadOnlyMessage }),
    act: refuse,
    startDrill: refuse,
    stopDrill: refuse,
    async *drillEvents() {},
  };
}
