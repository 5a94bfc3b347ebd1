import type { MessagePort } from 'node:worker_threads';
import { type DescribeStateChange, TrackedStates } from './tracked-states.ts';

/** @internal A message in its protocol's words. It must hold no payload and no secret. */
export interface MessageDescription {
  /** A word or two for an arrow: `vote?`. */
  readonly label: string;
  /** What the sender does, with `{to}` for the receiver: `asks {to} for a vote in term 5`. */
  readonly text: string;
  /** Set for heartbeats and other bookkeeping, which a reader usually skips. */
  readonly isRoutine?: boolean | undefined;
}

/** @internal What one process knows of a message. Its sender and its receiver derive the same `id`. */
export type MessageEvent =
  /** `to` is the receiver's `host:port`. A response has none, because it goes to the request's sender. */
  | {
      readonly type: 'sent';
      readonly id: string;
      readonly to?: string | undefined;
      readonly description: MessageDescription;
      /** Set for a call that no protocol describes, so that a replay can tell who caused it. */
      readonly traceId?: string | undefined;
    }
  /** `traceId` is set by a receiver that begins a new trace for the request, as the gateway does. */
  | { readonly type: 'received'; readonly id: string; readonly traceId?: string | undefined }
  /** Replaces the description, because a path may hold a secret and only its receiver knows the route. */
  | { readonly type: 'routed'; readonly id: string; readonly route: string }
  /** Replaces the description of a response with that of the handler's protocol. */
  | { readonly type: 'described'; readonly id: string; readonly description: MessageDescription }
  /** Something that the process did without a message, such as a timeout. `{to}` stands for the peer. */
  | { readonly type: 'note'; readonly id?: string; readonly text: string; readonly to?: string | undefined }
  /** A part of the process's state, as JSON. `id` names the message whose sending or arrival changed it. */
  | {
      readonly type: 'state';
      readonly topic: string;
      readonly state: unknown;
      readonly id?: string | undefined;
    };

/** @internal `atMs` is on the machine's monotonic clock, so the events of its processes can be ordered. */
export type TimedMessageEvent = MessageEvent & { readonly atMs: number };

type Watcher = (event: TimedMessageEvent) => void;

/** @internal The id of the response to the request with this id. */
export const responseIdOf = (requestId: string): string => `${requestId}/response`;

/**
 * @internal Passes the calls, protocol messages and changes of state of a process to those who watch
 * (docs/decisions/0055). While nobody watches, a message costs one test of `isOn`, and no state is read.
 */
export class MessageRecord {
  /** Callers test this before they build an event. */
  isOn = false;
  readonly nowMs: () => number;
  readonly #watchers = new Set<Watcher>();
  readonly #threads = new Set<MessagePort>();
  readonly #states = new TrackedStates();
  #lastArrivalId: string | undefined;
  /** Whether the handler of that message may still be running. */
  #isHandling = false;

  constructor(machineTimeMs: () => number) {
    this.nowMs = machineTimeMs;
  }

  get lastArrivalId(): string | undefined {
    return this.#lastArrivalId;
  }

  add(event: MessageEvent): void {
    if (!this.isOn) return;

    // A process changes its state before it acts on it, so a change belongs to a row that follows.
    if (event.type === 'note') this.#noteChanges(undefined);
    else if (event.type === 'sent' && event.description.isRoutine !== true) this.#noteChanges(event.id);
    else if (event.type === 'sent' || event.type === 'received') this.readStates();

    this.#publish({ ...event, atMs: this.nowMs() });
    if (event.type === 'received') this.#readStatesAfter(event.id);
  }

  /**
   * Reports each change of what `read` returns. While the record is on, it is called around each message and
   * by `readStates`. It must change nothing, and return a new, small JSON value without payloads or secrets.
   */
  track<State>(topic: string, read: () => State, describe?: DescribeStateChange<State>): void {
    this.#states.track(topic, read, describe);
  }

  /** Looks for changes that no message accompanies. */
  readStates(): void {
    if (this.isOn) this.#noteChanges(this.#isHandling ? this.#lastArrivalId : undefined);
  }

  /** The watcher first gets each tracked state. Returns the function that stops watching. */
  watch(watcher: Watcher): () => void {
    this.#noteChanges(undefined);
    const atMs = this.nowMs();
    for (const { topic, state } of this.#states.latest) watcher({ type: 'state', topic, state, atMs });

    this.#watchers.add(watcher);
    this.#switch();
    return () => {
      this.#watchers.delete(watcher);
      this.#switch();
    };
  }

  /** Includes the events of a worker thread, which calls `forwardTo` with the other end of the port. */
  include(thread: MessagePort): void {
    this.#threads.add(thread);
    thread.on('message', (event: TimedMessageEvent) => this.#publish(event));
    thread.once('close', () => this.#threads.delete(thread));
    thread.unref();
    thread.postMessage(this.isOn);
  }

  forwardTo(parent: MessagePort): void {
    let unwatch: (() => void) | undefined;
    parent.on('message', (isOn: boolean) => {
      unwatch?.();
      unwatch = isOn ? this.watch((event) => parent.postMessage(event)) : undefined;
    });
    parent.unref();
  }

  #readStatesAfter(arrivalId: string): void {
    this.#lastArrivalId = arrivalId;
    this.#isHandling = true;
    queueMicrotask(() => {
      if (this.#lastArrivalId !== arrivalId) return;
      this.readStates();
      this.#isHandling = false;
    });
  }

  /** Changes that are read together with a described one belong to its note, and not to a message. */
  #noteChanges(messageId: string | undefined): void {
    const changes = this.#states.readChanges();
    const texts = changes.flatMap(({ text }) => text ?? []);
    const id = texts.length === 0 ? messageId : undefined;
    const atMs = this.nowMs();

    for (const { topic, state } of changes) this.#publish({ type: 'state', topic, state, id, atMs });
    for (const text of texts) this.#publish({ type: 'note', text, atMs });
  }

  #publish(event: TimedMessageEvent): void {
    for (const watcher of this.#watchers) watcher(event);
  }

  #switch(): void {
    this.isOn = this.#watchers.size > 0;
    for (const thread of this.#threads) thread.postMessage(this.isOn);
  }
}
