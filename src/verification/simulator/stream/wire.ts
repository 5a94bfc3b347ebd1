import type { ScheduledEvent } from '../timeline.ts';
import type { TcpSegment } from './segment.ts';

/** The services that an endpoint needs from its machine. */
export interface TcpEndpointDependencies {
  readonly nowMs: () => number;
  readonly silenceMsMax: () => number;
  readonly send: (segment: Omit<TcpSegment, 'connection' | 'toAcceptor' | 'port'>) => void;
  /** Sets a timer of the operating system, which runs even while the process is paused. */
  readonly after: (delayMs: number, run: () => void) => ScheduledEvent;
  /** How many of `length` bytes go into the next packet. */
  readonly cut: (length: number) => number;
  /** Called when an accepted connection is established. */
  readonly accepted: () => void;
  /** Removes the endpoint. After a clean close it lingers to acknowledge its peer's retransmissions. */
  readonly leave: (linger: boolean) => void;
}

/** Schedules a program's callback as an event of its process. Callbacks run in the order of posting. */
export type ScheduleProcessCallback = (run: () => void) => void;
