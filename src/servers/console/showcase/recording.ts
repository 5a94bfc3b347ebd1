import {
  type MessageDescription,
  responseIdOf,
  type TimedMessageEvent,
} from '../../../foundation/host/index.ts';
import { limits } from './limits.ts';
import type { StateChange } from './noted-states.ts';

/** One end of a message. `source` is an instance, or the box of a client. */
export interface MessageEnd {
  readonly source: string;
  readonly atMs: number;
}

/** What the processes have reported of one message so far. Their reports arrive in any order. */
export interface RecordedMessage {
  sent?: MessageEnd;
  received?: MessageEnd;
  /** The `host:port` to which it was sent. */
  address?: string | undefined;
  description?: MessageDescription;
  /** Replaces the sender's description. */
  protocolDescription?: MessageDescription;
  route?: string;
  /** The trace in which its receiver handles it. */
  traceId?: string | undefined;
}

export interface RecordedNote extends MessageEnd {
  readonly id: string | undefined;
  readonly text: string;
  readonly address: string | undefined;
}

/** What the reader did to an instance or a service. It took effect between its two times. */
export interface RecordedIntervention {
  readonly action: string;
  readonly target: string;
  readonly requestedAtMs: number;
  confirmedAtMs?: number;
}

/** Collects the messages and changes of state during one action, and what becomes of the messages later. */
export class ActionRecording {
  readonly startMs: number;
  readonly messages = new Map<string, RecordedMessage>();
  readonly notes: RecordedNote[] = [];
  readonly interventions: RecordedIntervention[] = [];
  /** It begins with the states at the start. */
  readonly changes: StateChange[];
  endMs = Number.POSITIVE_INFINITY;
  /** When the recording became full. Nothing is known of the time after that. */
  fullAtMs: number | undefined;
  #eventCount = 0;

  constructor(startMs: number, states: readonly StateChange[] = []) {
    this.startMs = startMs;
    this.changes = [...states];
  }

  /** Whether a message that has not arrived by `nowMs` counts as lost. */
  isSettled(nowMs: number): boolean {
    return nowMs > this.endMs + limits.lostAfterMs;
  }

  /** Changes whenever the replay may have changed. */
  revisionAt(nowMs: number): number {
    return this.#eventCount + Number(this.isSettled(nowMs));
  }

  end(atMs: number): void {
    this.endMs = Math.min(this.endMs, atMs);
  }

  add(source: string, event: TimedMessageEvent): void {
    if (!this.#concerns(event)) return;
    if (this.#eventCount === limits.replayEventsMax) {
      this.fullAtMs ??= event.atMs;
      return;
    }
    this.#eventCount += 1;

    const end = { source, atMs: event.atMs };
    if (event.type === 'state') {
      this.changes.push({ ...end, topic: event.topic, state: event.state, id: event.id });
      return;
    }
    if (event.type === 'note') {
      this.notes.push({ ...end, id: event.id, text: event.text, address: event.to });
      return;
    }

    const message = this.messages.get(event.id) ?? {};
    this.messages.set(event.id, message);
    if (event.type === 'sent') {
      message.sent ??= end;
      message.address = event.to;
      message.description = event.description;
      message.traceId ??= event.traceId;
    } else if (event.type === 'received') {
      message.received ??= end;
      message.traceId = event.traceId ?? message.traceId;
    } else if (event.type === 'routed') message.route = event.route;
    else message.protocolDescription = event.description;
  }

  #concerns(event: TimedMessageEvent): boolean {
    // The report of an earlier state may have been on its way at the start.
    if (event.type === 'state') return event.atMs <= this.endMs;
    if (event.atMs < this.startMs) return false;
    if (event.atMs <= this.endMs) return true;
    if (event.type === 'note') return false;

    // The report of an arrival can overtake that of the sending, so recent ones are kept for any message.
    const isRecentArrival = event.type === 'received' && !this.isSettled(event.atMs);
    return isRecentArrival || this.#wasSentInTime(requestIdOf(event.id) ?? event.id);
  }

  #wasSentInTime(id: string): boolean {
    return (this.messages.get(id)?.sent?.atMs ?? Number.POSITIVE_INFINITY) <= this.endMs;
  }
}

/** Returns undefined for a message that is not a response. */
export function requestIdOf(id: string): string | undefined {
  const suffix = responseIdOf('');
  return id.endsWith(suffix) ? id.slice(0, -suffix.length) : undefined;
}
