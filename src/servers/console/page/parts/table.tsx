import type { ComponentProps } from 'react';

interface TableProps extends ComponentProps<'table'> {
  readonly columns: readonly string[];
}

/** A table that scrolls sideways in a narrow window. Its children are the rows. */
export function ScrollableTable({ columns, children, ...others }: TableProps) {
  return (
    <div className="wide">
      <table {...others}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column} scope="col">
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}
