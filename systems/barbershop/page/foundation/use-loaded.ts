import { useCallback, useEffect, useRef, useState } from 'react';

export interface AsyncValueState<Value> {
  /** Undefined until it has loaded. */
  readonly value: Value | undefined;
  readonly hasFailed: boolean;
  readonly reload: () => void;
}

export interface AsyncValue<Value> extends AsyncValueState<Value> {
  /** Set while `value` is still that of an earlier `load` function, such as another day's. */
  readonly isStale: boolean;
  /** Reloads, and resolves when that has succeeded or failed. */
  readonly reloadAndWait: () => Promise<void>;
}

/**
 * Returns the result of `load`, which must be a stable function, and reloads it every `refreshMs` if that is
 * given. The old value stays during a reload.
 */
export function useAsyncValue<Value>(load: () => Promise<Value>, refreshMs?: number): AsyncValue<Value> {
  const [state, setState] = useState<Omit<AsyncValueState<Value>, 'reload'> & { source?: typeof load }>({
    value: undefined,
    hasFailed: false,
  });
  // A slow response must not replace that of a later request.
  const sequence = useRef({ sent: 0, shown: 0 });
  const reloadAndWait = useCallback(() => {
    const number = ++sequence.current.sent;
    const show: typeof setState = (next) => {
      if (number < sequence.current.shown) return;
      sequence.current.shown = number;
      setState(next);
    };
    return load().then(
      (value) => show({ value, hasFailed: false, source: load }),
      () => show((earlier) => ({ ...earlier, hasFailed: true })),
    );
  }, [load]);
  const reload = useCallback(() => void reloadAndWait(), [reloadAndWait]);
  useEffect(reload, [reload]);
  useEffect(() => {
    if (refreshMs === undefined) return;
    const timer = setInterval(reload, refreshMs);
    return () => clearInterval(timer);
  }, [reload, refreshMs]);

  const { value, hasFailed, source = load } = state;
  return { value, hasFailed, isStale: source !== load, reload, reloadAndWait };
}
