import { useEffect, useState } from 'react';
import type { SpanSearchHit } from '../../../collector/query/traces.ts';
import { limits } from '../limits.ts';
import { type FetchState, useConsoleFetch } from '../live/use-response.ts';

type TraceResponse = { readonly spans: readonly SpanSearchHit[] };

/**
 * Loads the spans of a trace. Each service exports its spans about a second after they end, so the trace is
 * reloaded until then. `isGrowing` says whether more spans may still arrive.
 */
export function useTrace(traceId: string): FetchState<TraceResponse> & { readonly isGrowing: boolean } {
  const [openedMs] = useState(Date.now);
  const [attempts, setAttempts] = useState(0);
  const loaded = useConsoleFetch<TraceResponse>(`/api/telemetry/traces/${traceId}`, attempts);
  const { data, isLoading } = loaded;
  const lastMs = data === undefined ? openedMs : Math.max(...data.spans.map(endOf));
  const isGrowing = Date.now() - lastMs < limits.traceGrowsMs;
  useEffect(() => {
    if (isLoading || !isGrowing) return;
    const timer = setTimeout(() => setAttempts(attempts + 1), limits.traceAgainMs);
    return () => clearTimeout(timer);
  }, [isLoading, isGrowing, attempts]);
  return { ...loaded, isGrowing };
}

const endOf = ({ startMs, durationMs }: SpanSearchHit): number => startMs + durationMs;
