import { useState } from 'react';
import type { LogCounts, ValueCounts } from '../../../collector/query/log-counts.ts';
import { limits } from '../limits.ts';
import { useObservable } from '../live/cell.ts';
import { displayedTimeMs } from '../live/past.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { formatCount } from '../parts/format.ts';
import { EmptyState, Heading } from '../parts/heading.tsx';
import { Link } from '../parts/link.tsx';
import { SearchBox } from '../parts/search-box.tsx';
import { useUrlSearchParams, withQueryParameter } from '../place.ts';
import { logCollectorQueryOf, withTimeRange } from './filter.ts';
import { LogHistogram } from './histogram.tsx';
import { LogList } from './log-list.tsx';
import { useLogLines } from './use-lines.ts';

/** The log search screen: filters by text, level and source, and a live tail. */
export function LogsScreen() {
  const atMs = useObservable(displayedTimeMs);
  const [isFollowed, setFollowed] = useState(true);
  const isLive = isFollowed && atMs === undefined;
  const filter = logCollectorQueryOf(useUrlSearchParams());
  const range = withTimeRange(filter, atMs);
  const { lines, trouble, left, isLoading } = useLogLines(filter.toString(), range, isLive);
  const counts = usePolledConsoleFetch<LogCounts>(`/api/telemetry/logs/counts?${range}`, isLive).data;
  const isNarrowed = filter.size > 0;
  return (
    <>
      <Heading title="Logs">
        <SearchBox
          parameter="text"
          label="Search logs"
          placeholder={'timeout "connection refused" -retry'}
        />
        {atMs === undefined && (
          <button type="button" aria-pressed={isFollowed} onClick={() => setFollowed(!isFollowed)}>
            {isFollowed ? 'Stop following' : 'Follow'}
          </button>
        )}
        {isNarrowed && <Link to="/logs">Show all</Link>}
      </Heading>
      {trouble !== undefined ? (
        <EmptyState title={trouble} />
      ) : (
        <div className="sided">
          <aside aria-label="Filters">
            <Facet name="level" counted={counts?.levels} />
            <Facet name="service" counted={counts?.services} />
            <Facet name="instance" counted={counts?.instances} />
          </aside>
          <div>
            {counts !== undefined && counts.total > 0 && <LogHistogram counts={counts} />}
            {left > 0 && (
              <p className="scope">
                {formatCount(left)} more lines were skipped: the log rate is too high.
              </p>
            )}
            {lines.length === 0 && !isLoading ? (
              <EmptyState
                title={isNarrowed ? 'No log lines match.' : 'No log lines in the last 15 minutes.'}
              />
            ) : (
              <LogList lines={lines} onRead={() => setFollowed(false)} />
            )}
          </div>
        </div>
      )}
    </>
  );
}

/** Lists the values of a filter with their counts. Each can be selected and cleared. */
function Facet({ name, counted }: { readonly name: string; readonly counted: ValueCounts | undefined }) {
  const chosen = useUrlSearchParams().get(name);
  if (counted === undefined || counted.length === 0) return null;
  return (
    <section>
      <h2>{name}</h2>
      <ul>
        {counted.slice(0, limits.facetValues).map(([value, times]) => (
          <li key={value}>
            <Link
              to={withQueryParameter(name, value === chosen ? undefined : value)}
              aria-current={value === chosen || undefined}
            >
              {value} <small>{formatCount(times)}</small>
            </Link>
          </li>
        ))}
      </ul>
    </section>
  );
}
