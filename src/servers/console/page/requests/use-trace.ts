import { useEffect, useState } from 'react';
import type { FoundSpan } from '../../../collector/query/traces.ts';
import { limits } from '../limits.ts';
import { useResponse } from '../live/use-response.ts';

export interface LoadedTrace {
  /** Undefined until the trace is loaded. */
  readonly spans: readonly FoundSpan[] | undefined;
  readonly trouble: string | undefined;
  /** Whether more spans may still arrive. */
  readonly isGrowing: boolean;
}

/**
 * Loads the spans of a trace. Each service exports its spans about a second after they end, so the trace is
 * reloaded until then.
 */
export function useTrace(traceId: string): LoadedTrace {
  const [openedMs] = useState(Date.now);
  const [attempts, setAsks] = useState(0);
  const { data, trouble, isLoading } = useResponse<{ readonly spans: readonly FoundSpan[] }>(
    `/api/telemetry/traces/${traceId}`,
    attempts,
  );
  const spans = data?.spans;
  const lastMs = spans === undefined ? openedMs : Math.max(...spans.map(endOf));
  const isGrowing = Date.now() - lastMs < limits.traceGrowsMs;
  useEffect(() => {
    if (isLoading || !isGrowing) return;
    const timer = setTimeout(() => setAsks(attempts + 1), limits.traceAgainMs);
    return () => clearTimeout(timer);
  }, [isLoading, isGrowing, attempts]);
  return { spans, trouble, isGrowing };
}

const endOf = ({ startMs, durationMs }: FoundSpan): number => startMs + durationMs;
