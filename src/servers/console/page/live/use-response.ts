import { useEffect, useState } from 'react';
import { request } from './request.ts';

export interface Loaded<Body> {
  /** The last response, which is kept while the next is in flight. */
  readonly data: Body | undefined;
  readonly trouble: string | undefined;
  readonly isLoading: boolean;
}

/** Fetches a path from the console server, and again whenever the path or `again` changes. */
export function useResponse<Body>(path: string, again: unknown = undefined): Loaded<Body> {
  const [loaded, setAsked] = useState<Loaded<Body>>({
    data: undefined,
    trouble: undefined,
    isLoading: true,
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: `again` is there to ask again.
  useEffect(() => {
    let isWanted = true;
    const update = (news: Partial<Loaded<Body>>): void => {
      if (isWanted) setAsked((before) => ({ ...before, ...news }));
    };
    update({ isLoading: true });
    request<Body>(path).then(
      (data) => update({ data, trouble: undefined, isLoading: false }),
      (error: Error) => update({ trouble: error.message, isLoading: false }),
    );
    return () => {
      isWanted = false;
    };
  }, [path, again]);
  return loaded;
}
