import { useCallback, useEffect, useRef, useState } from 'react';

export interface AsyncValueState<Value> {
  /** Undefined until it has loaded. */
  readonly value: Value | undefined;
  readonly hasFailed: boolean;
  readonly reload: () => void;
}

/**
 * Returns the result of `load`, which must be a stable function, and reloads it every `refreshMs` if that is
 * given. The old value stays during a reload.
 */
export function useAsyncValue<Value>(
  load: () => Promise<Value>,
  refreshMs?: number,
): AsyncValueState<Value> {
  const [state, setState] = useState<Omit<AsyncValueState<Value>, 'reload'>>({
    value: undefined,
    hasFailed: false,
  });
  // A slow response to an earlier `load` must not replace the result of the current `load`.
  const current = useRef(load);
  const reload = useCallback(() => {
    current.current = load;
    load().then(
      (value) => current.current === load && setState({ value, hasFailed: false }),
      () => current.current === load && setState(({ value }) => ({ value, hasFailed: true })),
    );
  }, [load]);
  useEffect(reload, [reload]);
  useEffect(() => {
    if (refreshMs === undefined) return;
    const timer = setInterval(reload, refreshMs);
    return () => clearInterval(timer);
  }, [reload, refreshMs]);
  return { ...state, reload };
}
