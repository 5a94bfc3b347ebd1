import { useState } from 'react';
import type { StatementList } from '../../statements.ts';
import { usePolled } from '../live/use-response.ts';
import { count, duration } from '../parts/format.ts';
import { Table } from '../parts/table.tsx';

/** The instances are queried only while the list is open. */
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
  const { data = [], trouble } = usePolled<StatementList>(`/api/statements/${encodeURIComponent(service)}`);
  if (trouble !== undefined) return <p>{trouble}</p>;
  return (
    <Table data-numeric columns={['Statement', 'Executions', 'Mean', 'Longest', 'Total']}>
      {data.map(({ statement, ...times }) => (
        <tr key={statement}>
          <th scope="row">{statement}</th>
          <td>{count(times.count)}</td>
          <td>{duration(times.totalMs / times.count)}</td>
          <td>{duration(times.maxMs)}</td>
          <td>{duration(times.totalMs)}</td>
        </tr>
      ))}
    </Table>
  );
}
