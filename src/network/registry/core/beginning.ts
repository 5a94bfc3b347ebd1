import type { Registered } from '../instance.ts';
import { limits } from '../limits.ts';
import type { Change, Position, WatchFrame } from '../watch-frame.ts';
import type { RegistryChangeHistory } from './history.ts';

/**
 * The instance list at one position (epoch and revision) of the change history, and the changes that led to
 * it.
 */
export interface RegistryHistory {
  readonly position: Position;
  readonly warming: boolean;
  readonly history: RegistryChangeHistory;
}

/**
 * Returns the changes of one service, or of all services, after `from`. Returns undefined if that position is
 * not in the history.
 */
export function registryChangesSince(
  { position, history }: RegistryHistory,
  service: string | undefined,
  from: Position | undefined,
): readonly Change[] | undefined {
  if (from?.epoch !== position.epoch) return undefined;
  const missed = history.after(from.revision, position.revision);
  return missed?.filter((change) => service === undefined || change.service === service);
}

/** Returns the first frames for a watcher that resumes at `from`: the changes it missed, or a snapshot. */
export function initialWatchFrames(
  known: RegistryHistory,
  instances: readonly Registered[],
  service: string | undefined,
  from: Position | undefined,
): readonly WatchFrame[] {
  const { position, warming } = known;
  const missed = registryChangesSince(known, service, from);
  if (missed === undefined || missed.length > Math.max(limits.replayMax, instances.length)) {
    return [{ type: 'snapshot', position, warming, instances }];
  }
  const frames = missed.map((change) => watchFrameForChange(position.epoch, change));
  return [...frames, warming ? { type: 'alive', position } : { type: 'settled', position }];
}

export function watchFrameForChange(epoch: string, change: Change): WatchFrame {
  return { type: 'change', position: { epoch, revision: change.revision }, change };
}
