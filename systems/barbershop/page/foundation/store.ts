import { useSyncExternalStore } from 'react';

/** An observable value that components subscribe to. */
export class ObservableStore<Value> {
  #value: Value;
  readonly #listeners = new Set<() => void>();

  constructor(value: Value) {
    this.#value = value;
  }

  get value(): Value {
    return this.#value;
  }

  set(value: Value): void {
    if (Object.is(value, this.#value)) return;
    this.#value = value;
    for (const listener of [...this.#listeners]) listener();
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };
}

export function useStore<Value>(store: ObservableStore<Value>): Value {
  return useSyncExternalStore(store.subscribe, () => store.value);
}

/** Returns the JSON value under a key of `localStorage`, or undefined if there is no valid one. */
export function readLocalStorage<Value>(key: string): Value | undefined {
  try {
    return JSON.parse(localStorage.getItem(key) ?? 'null') ?? undefined;
  } catch {
    return undefined;
  }
}
