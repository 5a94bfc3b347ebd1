import type { TimestampedInstanceVersion, WatcherObservations } from './messages.ts';
import { instanceStateAtVersion, lastVersionOfIncarnation } from './versions.ts';

/** A registry outage, and when its clients reconnected. */
export interface RegistryOutage {
  readonly fromUs: number;
  /** When each instance was listed again, by index. */
  readonly listedUs: ReadonlyMap<number, number>;
  /**
   * How long after reconnecting a watcher may show unlisted instances, including those that deregistered
   * during the outage.
   */
  readonly settleUs: number;
}

/** The delay between a change and one watcher seeing it. */
export interface ChangePropagationLatency {
  readonly madeUs: number;
  readonly ms: number;
}

export interface WatcherAccuracyReport {
  readonly watchers: number;
  /** The number of changes made, and the number of changes seen, summed over the watchers. */
  readonly made: number;
  readonly seen: number;
  /** Changes that were made but never seen, summed over the watchers. */
  readonly missed: number;
  /** Changes not seen because the instance changed again before the outage ended. */
  readonly overtaken: number;
  /** Changes seen after the same or a later version of the instance, or in a view that showed nothing new. */
  readonly repeated: number;
  /** Changes that a watcher saw but no instance made. */
  readonly invented: number;
  /** Watchers whose final list differs from the latest versions of the running instances. */
  readonly wrongLists: number;
  readonly latencies: readonly ChangePropagationLatency[];
}

type Sum = { -readonly [Key in keyof WatcherAccuracyReport]: WatcherAccuracyReport[Key] } & {
  readonly latencies: ChangePropagationLatency[];
};

/** Compares what each watcher saw with what the instances did. */
export function checkWatcherAccuracy(
  made: readonly TimestampedInstanceVersion[],
  watchers: readonly WatcherObservations[],
  outage?: RegistryOutage,
): WatcherAccuracyReport {
  const versionsByInstance = new Map<number, Map<number, number>>();
  for (const { index, version, atUs } of made) {
    const versions = versionsByInstance.get(index) ?? new Map<number, number>();
    versionsByInstance.set(index, versions.set(version, atUs));
  }
  const sum: Sum = {
    ...{
      watchers: watchers.length,
      made: made.length - versionsByInstance.size,
      seen: 0,
      missed: 0,
      overtaken: 0,
    },
    ...{ repeated: 0, invented: 0, wrongLists: 0, latencies: [] },
  };
  for (const seen of watchers) {
    sum.repeated += seen.equalViews;
    if (!isRight(seen.list, versionsByInstance)) sum.wrongLists += 1;
    const byIndex = Map.groupBy(seen.moments, ({ index }) => index);
    for (const [index, versions] of versionsByInstance) {
      const back = outage === undefined ? undefined : comebackOf(index, seen, outage);
      judgeInstance(versions, byIndex.get(index) ?? [], back, sum);
    }
    for (const index of byIndex.keys()) if (!versionsByInstance.has(index)) sum.invented += 1;
  }
  return sum;
}

function judgeInstance(
  versions: ReadonlyMap<number, number>,
  seen: readonly TimestampedInstanceVersion[],
  back: Comeback | undefined,
  sum: Sum,
): void {
  const first = seen[0]?.version ?? Math.min(...versions.keys()) - 1;
  let last = first;
  for (const { version, atUs } of seen.slice(1)) {
    const madeUs = versions.get(version);
    if (madeUs === undefined) sum.invented += 1;
    else if (version <= last) sum.repeated += 1;
    else {
      sum.seen += 1;
      sum.latencies.push({ madeUs, ms: (atUs - madeUs) / 1_000 });
    }
    last = Math.max(last, version);
  }
  const shown = new Set(seen.map(({ version }) => version));
  for (const [version] of versions) {
    if (version <= first || shown.has(version)) continue;
    if (back !== undefined && isOvertaken(version, versions, back)) sum.overtaken += 1;
    else sum.missed += 1;
  }
}

/** When one instance and one watcher had both reconnected to the registry. */
interface Comeback {
  readonly fromUs: number;
  readonly bothUs: number;
  readonly settledUs: number;
}

function comebackOf(
  index: number,
  { openedUs }: WatcherObservations,
  { fromUs, listedUs, settleUs }: RegistryOutage,
): Comeback {
  const bothUs = Math.max(listedUs.get(index) ?? fromUs, openedUs);
  return { fromUs, bothUs, settledUs: openedUs + settleUs };
}

/**
 * A watcher may miss a change if the instance changed again before both the instance and the watcher had
 * reconnected.
 */
function isOvertaken(version: number, versions: ReadonlyMap<number, number>, back: Comeback): boolean {
  const madeUs = versions.get(version) ?? Number.POSITIVE_INFINITY;
  const nextUs = versions.get(version + 1) ?? Number.POSITIVE_INFINITY;
  const untilUs = instanceStateAtVersion(version) === 'gone' ? back.settledUs : back.bothUs;
  return madeUs <= back.bothUs && nextUs >= back.fromUs && nextUs <= untilUs;
}

function isRight(
  list: WatcherObservations['list'],
  versionsByInstance: ReadonlyMap<number, ReadonlyMap<number, number>>,
): boolean {
  const shown = new Map(list);
  for (const [index, versions] of versionsByInstance) {
    const newest = Math.max(...versions.keys());
    const expected = newest === lastVersionOfIncarnation(newest) ? undefined : newest;
    if (shown.get(index) !== expected) return false;
    shown.delete(index);
  }
  return shown.size === 0;
}

/** Whether nothing was missed, repeated or invented, and every list is right. */
export function hasNoWatcherErrors(verdict: WatcherAccuracyReport): boolean {
  const { missed, repeated, invented, wrongLists } = verdict;
  return missed + repeated + invented + wrongLists === 0;
}
