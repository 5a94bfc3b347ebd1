import { useState } from 'react';
import type { SqlStatementTimings } from '../../statements.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { formatCount, formatDuration } from '../parts/format.ts';
import { ScrollableTable } from '../parts/table.tsx';

/** Lists a service's slowest SQL statements. The instances are queried only while the list is open. */
export function SlowestStatements({ service }: { readonly service: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details className="statements" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Slowest statements of {service}</summary>
      {isOpen && <Statements service={service} />}
    </details>
  );
}

function Statements({ service }: { readonly service: string }) {
  const { data = [], trouble } = usePolledConsoleFetch<SqlStatementTimings>(
    `/api/statements/${encodeURIComponent(service)}`,
  );
  if (trouble !== undefined) return <p>{trouble}</p>;
  return (
    <ScrollableTable data-numeric columns={['Statement', 'Executions', 'Mean', 'Longest', 'Total']}>
      {data.map(({ statement, ...times }) => (
        <tr key={statement}>
          <th scope="row">{statement}</th>
          <td>{formatCount(times.count)}</td>
          <td>{formatDuration(times.totalMs / times.count)}</td>
          <td>{formatDuration(times.maxMs)}</td>
          <td>{formatDuration(times.totalMs)}</td>
        </tr>
      ))}
    </ScrollableTable>
  );
}
