import type { DiscoveryView } from '../../calls/index.ts';
import type { ViewReport } from '../events.ts';
import type { Position, WatchFrame } from '../watch-frame.ts';

/**
 * Input events of a watcher. `attempt` numbers its connections: events of an earlier one are ignored.
 * `random` is in [0, 1).
 * @internal
 */
export type ViewEvent =
  | { readonly type: 'start'; readonly nowMs: number }
  /** The registry has responded and will send frames. */
  | { readonly type: 'opened'; readonly attempt: number; readonly nowMs: number }
  | {
      readonly type: 'frame';
      readonly attempt: number;
      readonly nowMs: number;
      readonly frame: WatchFrame;
    }
  /** The connection could not be made, broke, or delivered malformed data. */
  | {
      readonly type: 'failed';
      readonly attempt: number;
      readonly nowMs: number;
      readonly random: number;
      readonly why: string;
    }
  /** The time requested by the last `wake` effect has been reached. */
  | { readonly type: 'woken'; readonly nowMs: number; readonly random: number }
  | { readonly type: 'stop' };

/** @internal */
export type ViewEffect =
  /** Opens a watch stream, resuming after `from` if it is given. */
  | {
      readonly type: 'connect';
      readonly attempt: number;
      readonly registry: string;
      readonly from: Position | undefined;
    }
  | { readonly type: 'disconnect'; readonly attempt: number }
  /** Schedules `woken` at this time, replacing any earlier timer. Undefined cancels it. */
  | { readonly type: 'wake'; readonly atMs: number | undefined }
  | { readonly type: 'publish'; readonly view: DiscoveryView }
  | { readonly type: 'report'; readonly report: ViewReport };
