/** Says what a process has done, if a change of its state deserves a row of its own in a replay. */
export type DescribeStateChange<State> = (before: State, after: State) => string | undefined;

export interface StateReading {
  readonly topic: string;
  readonly state: unknown;
  readonly text?: string | undefined;
}

/** The parts of a process's state that its message record reports, with the last reading of each. */
export class TrackedStates {
  /** Each returns undefined while its state is unchanged. */
  readonly #readers = new Map<string, () => StateReading | undefined>();
  readonly #latest = new Map<string, StateReading>();

  get latest(): Iterable<StateReading> {
    return this.#latest.values();
  }

  track<State>(topic: string, read: () => State, describe?: DescribeStateChange<State>): void {
    let last: { readonly state: State; readonly json: string } | undefined;

    this.#readers.set(topic, () => {
      const before = last;
      const state = read();
      last = { state, json: JSON.stringify(state) };
      if (before?.json === last.json) return undefined;
      return { topic, state, text: before && describe?.(before.state, state) };
    });
  }

  readChanges(): StateReading[] {
    const changes = [...this.#readers.values()].flatMap((read) => read() ?? []);
    for (const change of changes) this.#latest.set(change.topic, change);
    return changes;
  }
}
