import { useSyncExternalStore } from 'react';

/** An observable value that several components share. */
export interface ObservableValue<Value> {
  get(): Value;
  set(value: Value): void;
  subscribe(listener: () => void): () => void;
}

export function observableValue<Value>(first: Value): ObservableValue<Value> {
  let current = first;
  const listeners = new Set<() => void>();
  return {
    get: () => current,
    set(value) {
      if (value === current) return;
      current = value;
      for (const listener of listeners) listener();
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

export const useObservable = <Value>({ subscribe, get }: ObservableValue<Value>): Value =>
  useSyncExternalStore(subscribe, get);
