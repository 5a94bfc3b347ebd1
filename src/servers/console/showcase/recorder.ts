import type { MessageEvent, TimedMessageEvent } from '../../../foundation/host/index.ts';
import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import { MessageFeed, machineTimeMs, type RecordGap } from './message-feed.ts';
import { consoleTopics, NotedStates } from './noted-states.ts';
import { ActionRecording, type RecordedIntervention } from './recording.ts';

export interface ExperimentRecorderOptions {
  readonly clusterKey: string;
  /** Is aborted when the page is gone. */
  readonly signal: AbortSignal;
  /** Returns a copy of what each client of the experiment knows now, by its box. */
  clientStates(): Readonly<Record<string, unknown>>;
}

/** Records the processes and the clients of one experiment, and keeps the latest recording of each action. */
export class ExperimentRecorder<Action> {
  /** What has been noted until now. */
  readonly states = new NotedStates();
  readonly #options: ExperimentRecorderOptions;
  readonly #recordings = new Map<Action, ActionRecording>();
  readonly #feeds = new Map<string, MessageFeed>();
  /** The JSON of each client's last state. */
  readonly #clientStates = new Map<string, string>();
  /** The response that a client has got in this turn of the event loop. */
  #handledId: string | undefined;

  constructor(options: ExperimentRecorderOptions) {
    this.#options = options;
  }

  get gaps(): RecordGap[] {
    return [...this.#feeds.values()].flatMap(({ gaps }) => gaps);
  }

  recordingOf(action: Action): ActionRecording | undefined {
    return this.#recordings.get(action);
  }

  /** Ends the other recordings. A paused process cannot say that it is, so that is read from `processes`. */
  begin(action: Action, processes: readonly ProcessStatusRow[]): ActionRecording {
    this.noteClients();
    const atMs = machineTimeMs();
    const pauses = processes
      .filter(({ state }) => state === 'paused')
      .map(({ instance }) => ({ source: instance, topic: consoleTopics.isPaused, state: true, atMs }));

    const recording = new ActionRecording(machineTimeMs(), [...this.states.latest, ...pauses]);
    for (const earlier of this.#recordings.values()) earlier.end(recording.startMs);
    this.#recordings.set(action, recording);
    return recording;
  }

  discard(action: Action): void {
    this.#recordings.delete(action);
  }

  watch(row: ProcessStatusRow): void {
    if (this.#feeds.has(row.instance)) return;

    const feed = new MessageFeed(row, this.#options.clusterKey, (event) => this.#add(row.instance, event));
    this.#feeds.set(row.instance, feed);
    if (row.external !== true) void feed.follow(this.#options.signal);
  }

  async intervene(action: string, target: string, act: () => Promise<void>): Promise<void> {
    const intervention: RecordedIntervention = { action, target, requestedAtMs: machineTimeMs() };
    for (const recording of this.#recordings.values()) {
      if (intervention.requestedAtMs <= recording.endMs) recording.interventions.push(intervention);
    }
    await act();
    intervention.confirmedAtMs = machineTimeMs();
  }

  /** What the clients change just before the event, or in the rest of its turn, is shown with it. */
  addOwn(box: string, event: MessageEvent): void {
    const id = event.id ?? `${box} ${machineTimeMs()}`;
    this.noteClients(this.#handledId ?? id);
    this.#add(box, { ...event, id, atMs: machineTimeMs() });

    if (event.type === 'received') this.#handledId = id;
    setImmediate(() => {
      this.noteClients(id);
      this.#handledId = undefined;
    });
  }

  noteClients(id?: string): void {
    for (const [box, state] of Object.entries(this.#options.clientStates())) {
      const json = JSON.stringify(state);
      if (json === this.#clientStates.get(box)) continue;

      this.#clientStates.set(box, json);
      this.#add(box, { type: 'state', topic: 'client', state, id, atMs: machineTimeMs() });
    }
  }

  #add(source: string, event: TimedMessageEvent): void {
    if (event.type === 'state') this.states.apply({ ...event, source });
    for (const recording of this.#recordings.values()) recording.add(source, event);
  }
}
