import { useEffect, useRef, useState } from 'react';
import type { LogSearchHit } from '../../../collector/log-search-hit.ts';
import type { LogPage } from '../../../collector/query/logs.ts';
import type { LiveTailBatch } from '../../../collector/store/thread.ts';
import { limits } from '../limits.ts';
import { useObservable } from '../live/cell.ts';
import { isPageVisible } from '../live/seen.ts';
import { type FetchState, useConsoleFetch } from '../live/use-response.ts';

export interface KeyedLogLine extends LogSearchHit {
  /** Distinguishes lines with the same content. */
  readonly key: string;
}

export interface LoadedLogLines extends Omit<FetchState<unknown>, 'data'> {
  readonly lines: readonly KeyedLogLine[];
  /** How many lines were skipped because they arrived too fast. */
  readonly left: number;
}

let count = 0;
const keyed = (record: LogSearchHit): KeyedLogLine => ({ ...record, key: String(++count) });
/** Each source exports once a second, so lines arrive out of order. */
const latestFirst = (lines: readonly KeyedLogLine[]): KeyedLogLine[] =>
  lines.toSorted((a, b) => b.timeMs - a.timeMs);
const contentOf = ({ timeMs, instance, body }: LogSearchHit): string => `${timeMs} ${instance} ${body}`;

/** Returns the lines that match a filter, latest first, and adds new ones while following. */
export function useLogLines(filter: string, range: string, isFollowed: boolean): LoadedLogLines {
  /**
   * Counts how often the live tail was opened. Each time it opens, the log lines from before that moment have
   * to be queried again.
   */
  const [tails, setTails] = useState(0);
  const { data, trouble, isLoading } = useConsoleFetch<Pick<LogPage, 'records'>>(
    `/api/telemetry/logs?${range}&limit=${limits.logLines}`,
    tails,
  );
  const [lines, setLines] = useState<readonly KeyedLogLine[]>([]);
  /** The response that `lines` have taken in, which happens one render after it has arrived. */
  const [listed, setListed] = useState(data);
  const [left, setLeft] = useState(0);
  /** Lines from the current tail, which a query already in flight may miss. */
  const received = useRef<readonly KeyedLogLine[]>([]);
  const isTailed = useObservable(isPageVisible) && isFollowed;
  useEffect(() => {
    const records = data?.records ?? [];
    const known = new Set(records.map(contentOf));
    const missed = received.current.filter((line) => !known.has(contentOf(line)));
    setLines(latestFirst([...missed, ...records.map(keyed)]));
    setLeft(0);
    setListed(data);
  }, [data]);
  useEffect(() => {
    if (!isTailed) return;
    const source = new EventSource(`/api/tail?${filter}`);
    source.addEventListener('open', () => {
      received.current = [];
      setTails((before) => before + 1);
    });
    source.addEventListener('records', (event) => {
      const batch: LiveTailBatch = JSON.parse(event.data);
      const latest = batch.records.map(keyed).toReversed();
      received.current = [...latest, ...received.current].slice(0, limits.tailLinesMax);
      setLines((before) => latestFirst([...latest, ...before]).slice(0, limits.tailLinesMax));
      setLeft((before) => before + batch.left);
    });
    return () => {
      source.close();
      received.current = [];
    };
  }, [filter, isTailed]);
  return { lines, trouble, isLoading: isLoading || listed !== data, left };
}
