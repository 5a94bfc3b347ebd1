import { useEffect, useState } from 'react';
import { limits } from '../limits.ts';
import { succeededActionCount } from './act.ts';
import { useObservable } from './cell.ts';
import { fetchConsoleApi } from './request.ts';
import { isPageVisible } from './seen.ts';

export interface FetchState<Body> {
  /** The last response, which is kept while the next is in flight. */
  readonly data?: Body;
  readonly trouble?: string | undefined;
  readonly isLoading: boolean;
}

/** Fetches a path from the console server, and again whenever the path or `again` changes. */
export function useConsoleFetch<Body>(path: string, again?: unknown): FetchState<Body> {
  const [loaded, setLoaded] = useState<FetchState<Body>>({ isLoading: true });
  // biome-ignore lint/correctness/useExhaustiveDependencies: a change of `again` repeats the request.
  useEffect(() => {
    let isWanted = true;
    const update = (change: Partial<FetchState<Body>>): void => {
      if (isWanted) setLoaded((before) => ({ ...before, ...change }));
    };
    update({ isLoading: true });
    fetchConsoleApi<Body>(path).then(
      (data) => update({ data, trouble: undefined, isLoading: false }),
      (error: Error) => update({ trouble: error.message, isLoading: false }),
    );
    return () => {
      isWanted = false;
    };
  }, [path, again]);
  return loaded;
}

/** Fetches a path every few seconds while the page is visible, and after each action. */
export function usePolledConsoleFetch<Body>(
  path: string,
  isPolling = true,
  periodMs: number = limits.pollMs,
): FetchState<Body> {
  const [polls, setPolls] = useState(0);
  useEffect(() => {
    if (!isPolling) return;
    const timer = setInterval(() => {
      if (isPageVisible.get()) setPolls((before) => before + 1);
    }, periodMs);
    return () => clearInterval(timer);
  }, [isPolling, periodMs]);
  return useConsoleFetch(path, polls + useObservable(succeededActionCount));
}
