import { useEffect, useState } from 'react';
import { request } from './request.ts';

export interface Asked<Answer> {
  /** The last one, also while the next is on its way. */
  readonly answer: Answer | undefined;
  readonly trouble: string | undefined;
  readonly isAsking: boolean;
}

/** Fetches a path from the console server, and again whenever the path or `again` changes. */
export function useAnswer<Answer>(path: string, again: unknown = undefined): Asked<Answer> {
  const [asked, setAsked] = useState<Asked<Answer>>({
    answer: undefined,
    trouble: undefined,
    isAsking: true,
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: `again` is there to ask again.
  useEffect(() => {
    let isWanted = true;
    const tell = (news: Partial<Asked<Answer>>): void => {
      if (isWanted) setAsked((before) => ({ ...before, ...news }));
    };
    tell({ isAsking: true });
    request<Answer>(path).then(
      (answer) => tell({ answer, trouble: undefined, isAsking: false }),
      (error: Error) => tell({ trouble: error.message, isAsking: false }),
    );
    return () => {
      isWanted = false;
    };
  }, [path, again]);
  return asked;
}
