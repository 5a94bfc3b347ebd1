import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import type { ExperimentMoment } from '../../../operations/topology/index.ts';

/** The topics that the console notes of a process. The others come from the process itself. */
export const consoleTopics = { liveness: 'liveness', isPaused: 'is paused' } as const;

/** It is `unknown` while a process may run unrecorded. */
export type Liveness = 'up' | 'down' | 'unknown';

/** A part of the state of an instance or a client, from `atMs` on. */
export interface StateChange {
  readonly source: string;
  readonly topic: string;
  readonly state: unknown;
  readonly atMs: number;
  /** The message or the intervention that made the change. */
  readonly id?: string | undefined;
}

/** The latest state of each source and topic. A process that is down keeps what it has noted last. */
export class NotedStates {
  readonly #bySource = new Map<string, Map<string, StateChange>>();

  get latest(): StateChange[] {
    return [...this.#bySource.values()].flatMap((topics) => [...topics.values()]);
  }

  apply(change: StateChange): void {
    const { source, topic, state } = change;
    // What was noted before a restart or a gap says nothing of the time after it.
    if (topic === consoleTopics.liveness && state !== 'down') this.#bySource.delete(source);

    const topics = this.#bySource.get(source) ?? new Map<string, StateChange>();
    this.#bySource.set(source, topics.set(topic, change));
  }

  /** The result follows later changes. */
  momentAmong(processes: readonly ProcessStatusRow[]): ExperimentMoment {
    const changesOf = (name: string, topic: string): StateChange[] => {
      const instances = processes.filter(({ service }) => service === name).map(({ instance }) => instance);
      return [name, ...instances].flatMap((source) => this.#bySource.get(source)?.get(topic) ?? []);
    };

    return {
      isUp: (name) => changesOf(name, consoleTopics.liveness).some(({ state }) => state === 'up'),
      stateOf<State>(name: string, topic: string) {
        const newest = changesOf(name, topic).toSorted((a, b) => b.atMs - a.atMs)[0];
        return newest?.state as State | undefined;
      },
    };
  }
}
