import { useEffect, useState } from 'react';
import { request } from './request.ts';

export interface Loaded<Body> {
  /** The last response, which is kept while the next is in flight. */
  readonly answer: Body | undefined;
  readonly trouble: string | undefined;
  readonly isAsking: boolean;
}

/** Fetches a path from the console server, and again whenever the path or `again` changes. */
export function useResponse<Body>(path: string, again: unknown = undefined): Loaded<Body> {
  const [asked, setAsked] = useState<Loaded<Body>>({
    answer: undefined,
    trouble: undefined,
    isAsking: true,
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: `again` is there to ask again.
  useEffect(() => {
    let isWanted = true;
    const tell = (news: Partial<Loaded<Body>>): void => {
      if (isWanted) setAsked((before) => ({ ...before, ...news }));
    };
    tell({ isAsking: true });
    request<Body>(path).then(
      (answer) => tell({ answer, trouble: undefined, isAsking: false }),
      (error: Error) => tell({ trouble: error.message, isAsking: false }),
    );
    return () => {
      isWanted = false;
    };
  }, [path, again]);
  return asked;
}
