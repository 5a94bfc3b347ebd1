import type { ReportSummary } from '../../reports.ts';
import { useResponse } from '../live/use-response.ts';
import { count, duration } from '../parts/format.ts';

/** The last verdict of each drill. A change of `newestMs`, the time of the latest, reloads the list. */
export function Reports({ newestMs }: { readonly newestMs: number }) {
  const { data } = useResponse<{ readonly reports: readonly ReportSummary[] }>('/api/reports', newestMs);
  if (data === undefined || data.reports.length === 0) return null;
  return (
    <section className="wide reports">
      <h2>Recent results</h2>
      <table>
        <thead>
          <tr>
            <th scope="col">Drill</th>
            <th scope="col">Verdict</th>
            <th scope="col">Operations</th>
            <th scope="col">Errors</th>
            <th scope="col">Longest stall</th>
            <th scope="col">Time</th>
          </tr>
        </thead>
        <tbody>
          {data.reports.map(({ drill, system, startedAt, ok, operations, errors, longestStallMs }) => (
            <tr key={`${system} ${drill}`}>
              <th scope="row">
                <a href={`/reports/${system}-${drill}.html`}>
                  {drill} of {system}
                </a>
              </th>
              <td data-bad={!ok || undefined}>{ok ? 'passed' : 'failed'}</td>
              <td>{count(operations)}</td>
              <td>{count(errors)}</td>
              <td>{duration(longestStallMs)}</td>
              <td>
                {new Date(startedAt).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' })}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
