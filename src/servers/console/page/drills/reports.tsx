import type { DrillReportSummary } from '../../reports.ts';
import { useConsoleFetch } from '../live/use-response.ts';
import { formatCount, formatDuration } from '../parts/format.ts';
import { ScrollableTable } from '../parts/table.tsx';

/**
 * Lists the last verdict of each drill. The list reloads when `newestMs`, the time of the latest verdict,
 * changes.
 */
export function DrillReports({ newestMs }: { readonly newestMs: number }) {
  const { data } = useConsoleFetch<{ readonly reports: readonly DrillReportSummary[] }>(
    '/api/reports',
    newestMs,
  );
  if (data === undefined || data.reports.length === 0) return null;
  return (
    <section className="wide">
      <h2>Recent results</h2>
      <ScrollableTable columns={['Drill', 'Verdict', 'Operations', 'Errors', 'Longest stall', 'Time']}>
        {data.reports.map(({ drill, system, startedAt, ok, operations, errors, longestStallMs }) => (
          <tr key={`${system} ${drill}`}>
            <th scope="row">
              <a href={`/reports/${system}-${drill}.html`}>
                {drill} of {system}
              </a>
            </th>
            <td data-bad={!ok || undefined}>{ok ? 'passed' : 'failed'}</td>
            <td>{formatCount(operations)}</td>
            <td>{formatCount(errors)}</td>
            <td>{formatDuration(longestStallMs)}</td>
            <td>
              {new Date(startedAt).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' })}
            </td>
          </tr>
        ))}
      </ScrollableTable>
    </section>
  );
}
